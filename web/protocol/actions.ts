/** All that the page can change. An action is data: the server first makes its plan, and runs it only on a second call. */
import type { Difference } from '../../model/words/differences.js';
import type { Effect } from '../../stackfiles/plan/effects.js';
import type { Call } from './messages.js';

/** Services, stacks, nodes, volumes and channels are given by name. */
export type Action =
  | { kind: 'scale'; service: string; replicas: number }
  | { kind: 'set-image'; service: string; image: string }
  | { kind: 'restart'; service: string }
  /** Without `revision`: to the last version that ran well. */
  | { kind: 'roll-back'; service: string; revision?: number }
  | { kind: 'roll-back-stack'; stack: string; revision?: number }
  | { kind: 'promote'; service: string }
  | { kind: 'promote-stack'; stack: string }
  | { kind: 'set-availability'; node: string; availability: 'active' | 'pause' | 'drain' }
  | { kind: 'move-volume'; volume: string; node: string }
  /** `target` as in `swarm alert silence`; "": the cluster. `duration`: "2h". */
  | { kind: 'silence'; target: string; duration: string; comment: string }
  | { kind: 'end-silence'; target: string }
  | { kind: 'add-channel'; url: string; name: string }
  | { kind: 'test-channel'; channel: string }
  | { kind: 'remove-channel'; channel: string }
  | { kind: 'end-sign-in'; id: string };

export interface Plan {
  /** The `swarm` command that does the same. */
  command: string;
  changes: Change[];
  /** Sentences about the action as a whole. */
  notes: string[];
  warnings: string[];
  /** Whether the cluster is already as the action asks. */
  isNothing: boolean;
  /** Stands for the state that the plan was made from. A run is refused if that has changed. */
  basis: string;
}

export interface Change {
  verb: 'create' | 'update' | 'remove';
  /** "service", "secret", "node". */
  kind: string;
  name: string;
  /** "": there is nothing to say. */
  why: string;
  differences: Difference[];
  /** Which tasks start, stop or move, and what does not fit. */
  effects: Effect[];
}

export interface ActionCalls {
  'action.plan': Call<Action, Plan>;
  /** Items are sentences about its steps. It ends when the cluster has stored the change, and carries on by itself. */
  'action.run': Call<{ action: Action; basis: string }, string>;
}
