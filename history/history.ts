/** What was seen from outside during one seed. The checker gets nothing else. All times are in milliseconds. */
import type { Millis } from '../lib/clock.js';
import type { ContainerRun, FailedWrite, Fault, Outcome, SiteAddress, SiteRequest, SiteResponse } from './backend.js';

export interface Interval {
  readonly start: Millis;
  readonly end: Millis;
}

export interface Site {
  /** Such as "blog.shop.test". */
  readonly name: string;
  readonly stack: string;
  /** The service that visitors reach has it in the variable SITE, and the services that it needs in NEEDED_BY. */
  readonly key: string;
  readonly address: SiteAddress;
}

/** What the engines must show once a command has succeeded. Names are those of the engine, such as "shop_db". */
export type Effect =
  | {
      readonly type: 'containers';
      readonly service: string;
      /** How many run. Default: at least one. */
      readonly count?: number;
      /** Each has these variables. */
      readonly env?: Readonly<Record<string, string>>;
      /** Each has started after the command began. */
      readonly areNew?: boolean;
      /** None runs on this host. */
      readonly avoids?: string;
    }
  /** The containers that mount the volume run on `to`, or else on another host than before. */
  | { readonly type: 'move'; readonly volume: string; readonly to?: string };

/** What the operator knows about a command before it runs. */
export interface Intent {
  /** Set if the command is harmless: without a fault, it must succeed as it is typed, and have these effects. */
  readonly expects?: readonly Effect[] | undefined;
  /** Set if the command only looks at the effects of a push, a new image or a drain, which were asked for at this time. */
  readonly requestedAt?: Millis | undefined;
  /** It is the first thing that `status` has advised for a problem. */
  readonly isAdvised?: boolean | undefined;
}

export interface CommandRecord extends Interval, Intent {
  readonly host: string;
  /** Without "swarm". */
  readonly args: readonly string[];
  /** Of a deploy: its stack file, which is JSON. */
  readonly stackFile?: string | undefined;
  /** Set if the leader has run it for a commit. `args` are then those of a deploy by hand that does the same. */
  readonly commit?: { readonly id: string; readonly hasEnded: boolean; readonly missingFlags: readonly string[] };
  /** To every question that it has asked. */
  readonly answer: 'y' | 'n';
  readonly outcome: Outcome;
  readonly lines: readonly { readonly at: Millis; readonly text: string }[];
}

export interface EditRecord {
  readonly at: Millis;
  readonly description: string;
  /** The edit gives the sites with this key a volume or a folder of this name, which no file has had before. */
  readonly newStorage?: { readonly site: string; readonly name: string };
}

export interface CallRecord extends Interval, SiteResponse {
  readonly site: string;
  /** The node that the visitor has asked. */
  readonly host: string;
  readonly request: SiteRequest;
}

export interface FaultRecord extends Interval, Fault {
  /** The host never returns. The interval ends with the history. */
  readonly isPermanent?: boolean;
}

/** A time in which a host was no node of the operator's swarm. */
export interface Absence extends Interval {
  readonly host: string;
}

/** What `status` says that the loss of a volume's host would cost. */
export interface VolumeRisk {
  readonly volume: string;
  readonly protection: 'none' | 'backup' | 'wal' | 'standby' | 'synchronous' | 'peers';
  /** Only later writes would be lost. */
  readonly savedUntil?: Millis | undefined;
  /** When its last backup was made. That is no promise, and the previous release does not say it. */
  readonly backupAt?: Millis;
}

export interface StatusReport {
  readonly at: Millis;
  readonly problems: readonly { readonly rule: string; readonly labels: Readonly<Record<string, string>> }[];
  /** Planned work is under way, such as a deploy or a drain. */
  readonly isBusy: boolean;
  readonly risks: readonly VolumeRisk[];
}

/** The operator has added these numbers by mistake, one to each site. */
export interface MistakeRecord {
  readonly numbers: readonly number[];
}

export interface PushRecord {
  readonly at: Millis;
  readonly commit: string;
}

/** What `stack follow --format json` has said about the main stack, at some time between `at` and `end`. */
export interface FollowReport {
  readonly at: Millis;
  readonly end: Millis;
  /** The cause of the pause. */
  readonly pause?: string | undefined;
  /** The head first. */
  readonly commits: readonly {
    id: string;
    outcome: string;
    waitsFor?: string | undefined;
    revision?: number | undefined;
  }[];
}

export interface History {
  readonly start: Millis;
  readonly hosts: readonly string[];
  /** The hosts that were managers at the start. */
  readonly managers: readonly string[];
  readonly sites: readonly Site[];
  /** In the order of their starts, like the calls. */
  readonly commands: readonly CommandRecord[];
  readonly edits: readonly EditRecord[];
  readonly calls: readonly CallRecord[];
  readonly faults: readonly FaultRecord[];
  readonly absences: readonly Absence[];
  /** Oldest first. */
  readonly reports: readonly StatusReport[];
  /** Both are oldest first, and unset in a history without a repository. */
  readonly pushes?: readonly PushRecord[];
  readonly followReports?: readonly FollowReport[];
  readonly mistake?: MistakeRecord | undefined;
  readonly failedWrites?: readonly FailedWrite[] | undefined;
  readonly runs: readonly ContainerRun[];
  /** From the end of the last fault until the last calls, which are a read and a check at each node. */
  readonly recovery: Interval;
}

export const getOutput = ({ lines }: CommandRecord): string => lines.map(({ text }) => text).join('\n');

export const encodeHistory = (history: History): string =>
  JSON.stringify(history, (_key, value: unknown) => (typeof value === 'bigint' ? `0x${value.toString(16)}` : value));

export const decodeHistory = (text: string): History =>
  JSON.parse(text, (key, value: unknown) => (key === 'numbers' ? BigInt(String(value)) : value)) as History;
