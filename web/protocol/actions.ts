/** All that the page can change. An action is data: the server first makes its plan, and runs it only on a second call. */
import type { Difference } from '../../model/words/differences.js';
import type { Effect } from '../../stackfiles/plan/effects.js';
import type { ChannelKind } from './alerts.js';
import type { Call } from './messages.js';

/** Services, stacks, nodes, volumes and channels are given by name. */
export type Action =
  | { kind: 'scale'; service: string; replicas: number }
  | { kind: 'set-image'; service: string; image: string }
  | { kind: 'restart'; service: string }
  /** Without `revision`: to the last version that ran well. */
  | { kind: 'roll-back'; service: string; revision?: number }
  | { kind: 'roll-back-stack'; stack: string; revision?: number }
  /** No answer contains the value. */
  | { kind: 'set-variable'; stack: string; name: string; value: string; source: 'sealed' | 'plain' | 'generated' }
  | { kind: 'remove-variable'; stack: string; name: string }
  | { kind: 'promote'; service: string }
  | { kind: 'promote-stack'; stack: string }
  | { kind: 'set-availability'; node: string; availability: 'active' | 'pause' | 'drain'; moveVolumes?: boolean }
  /** `volume` as in `swarm volume move`. `node` "": the managers choose. */
  | { kind: 'move-volume'; volume: string; node: string }
  /** The last good backup of a volume whose data is lost. */
  | { kind: 'restore-volume'; volume: string; node: string }
  /** `accept`: the set counts, however much the data has shrunk. */
  | { kind: 'back-up-stack'; stack: string; accept: boolean }
  | {
      kind: 'restore-stack';
      stack: string;
      set: { id: string; cluster: string; target: string };
      mode: 'in-place' | 'copy' | 'test';
      /** Counts only for a copy. */
      copyName: string;
      /** Counts only for a copy or a test. */
      allowEgress: boolean;
      dropConstraints: boolean;
    }
  /** `operation`: its id, so that a later one is not cancelled in its place. */
  | { kind: 'cancel-stack-operation'; stack: string; operation: string }
  /** `target` as in `swarm alert silence`; "": the cluster. `duration`: "2h". */
  | { kind: 'silence'; target: string; duration: string; comment: string }
  | { kind: 'end-silence'; target: string }
  /** Without `receiver`, the URL shows what it is. No answer contains a part of the URL. */
  | { kind: 'add-channel'; url: string; name: string; receiver?: ChannelKind | undefined }
  | { kind: 'test-channel'; channel: string }
  | { kind: 'remove-channel'; channel: string }
  | { kind: 'end-sign-in'; id: string };

export type ActionOf<Kind extends Action['kind']> = Extract<Action, { kind: Kind }>;

export interface Plan {
  /** The `swarm` command that does the same. "": there is none. */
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

export interface Outcome {
  /** A sentence about what was stored. */
  text: string;
  /** Of a new webhook, for its signatures. Nothing shows it again. */
  secret?: string;
}

export interface ActionCalls {
  'action.plan': Call<Action, Plan>;
  /** It answers when the cluster has stored the change, and carries on by itself. Cancelling it does not stop it. */
  'action.run': Call<{ action: Action; basis: string }, Outcome>;
}
