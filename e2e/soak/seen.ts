/** What a soak has seen from outside. The judges get nothing else. All times are those of the machine's clock. */
import type { Millis } from '../../lib/clock.js';
import type { Round } from './plan.js';

/** A line of the ledger: one attempt to order. */
export interface Visit {
  /** When it began. */
  at: Millis;
  took: Millis;
  address: string;
  order: string;
  /** The version of the app that has confirmed the order. "": none has. */
  version: string;
  /** Why the order was not confirmed. */
  failure: string;
}

/** A problem that `swarm status` names as lasting. `service`: "" if it is about something else. */
export interface Problem {
  rule: string;
  service: string;
}

/** One answer of `swarm status`. */
export interface Look {
  from: Millis;
  to: Millis;
  problems: Problem[];
}

/** The orders in the database or in a restored backup, compared with the ledger. */
export interface Audit {
  of: 'database' | 'backup';
  at: Millis;
  /** How many orders were confirmed before the query or the backup began. */
  confirmed: number;
  missing: string[];
}

export interface Played {
  round: Round;
  /** What did not go as it should. */
  complaints: string[];
  /** From the end of its work and its fault until all was well. Undefined: the shop did not come back. */
  recovery?: Millis;
}

export type Gauge = 'memory' | 'files' | 'containers' | 'volumes' | 'logs' | 'layers' | 'archive' | 'state' | 'engine';

export interface Sample {
  at: Millis;
  gauge: Gauge;
  host: string;
  /** Tells the lives of a daemon apart. 0 for gauges that survive a restart. */
  life: number;
  value: number;
}

export interface Seen {
  visits: Visit[];
  looks: Look[];
  audits: Audit[];
  played: Played[];
  samples: Sample[];
}

export const nothingSeen = (): Seen => ({ visits: [], looks: [], audits: [], played: [], samples: [] });

export interface Verdict {
  /** What must hold. */
  claim: string;
  /** What was counted and measured. */
  facts: string[];
  /** None: the claim holds. What could not be judged is an objection too. */
  objections: string[];
}

/** Returns "11:42:07", as in the daemons' logs. */
export const timeOfDay = (at: Millis): string => new Date(at).toISOString().slice(11, 19);
