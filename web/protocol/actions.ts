/**
 * The changes that the web UI can make to the cluster. An action takes two calls: the server first returns a plan for
 * the user to review, and runs the action only on the second call.
 */
import type { ConsentOptions } from '../../model/questions/consent.js';
import type { SettingDifference } from '../../model/words/differences.js';
import type { PlannedTaskEffect } from '../../stackfiles/plan/effects.js';
import type { AlertReceiverKind } from './alerts.js';
import type { FollowFormSettings } from './follows.js';
import type { CallSignature } from './messages.js';

/**
 * Services, stacks, nodes, volumes and alert channels are given by name. An update may first run canaries. To promote
 * is to accept them, so that the update continues.
 */
export type WebUiAction =
  | { kind: 'scale'; service: string; replicas: number }
  | { kind: 'set-image'; service: string; image: string; skipBackup?: boolean }
  | { kind: 'restart'; service: string }
  /** Lets the update in progress stop a member of a clustered store while another one is down. */
  | { kind: 'ignore-quorum'; service: string }
  /** Without `revision`, rolls back to the last stable version. */
  | { kind: 'roll-back'; service: string; revision?: number }
  | { kind: 'roll-back-stack'; stack: string; revision?: number }
  | { kind: 'stop-stack'; stack: string }
  | { kind: 'start-stack'; stack: string }
  | { kind: 'remove-stack'; stack: string }
  /**
   * Makes a stack follow a git branch, or changes how it does. The `token` "" keeps a stored one, and no response
   * contains it. With `hostFingerprint`, only that host key is accepted.
   */
  | ({ kind: 'follow-stack'; stack: string; token: string; hostFingerprint: string } & FollowFormSettings)
  /** `commit` is only for `approve`, so that a push in the meantime does not get the consent. */
  | { kind: 'control-follow'; stack: string; action: 'check' | 'pause' | 'resume' | 'approve'; commit: string }
  | { kind: 'unfollow-stack'; stack: string }
  /** Applies to all host names of the stack's routes. With the `message` "", visitors get the default page. */
  | { kind: 'set-maintenance'; stack: string; on: boolean; message: string }
  /**
   * Stores a variable for a stack's files. `sealed`: only tasks get the value. `plain`: any key of the stack file can
   * use it. `generated`: a random sealed password. No response ever contains the value.
   */
  | { kind: 'set-variable'; stack: string; name: string; value: string; source: 'sealed' | 'plain' | 'generated' }
  | { kind: 'remove-variable'; stack: string; name: string }
  | { kind: 'promote'; service: string }
  | { kind: 'promote-stack'; stack: string }
  | { kind: 'set-availability'; node: string; availability: 'active' | 'pause' | 'drain'; moveVolumes?: boolean }
  /** `volume` and `force` are as for `swarm volume move`. If `node` is "", the managers choose the node. */
  | { kind: 'move-volume'; volume: string; node: string; force?: boolean }
  /** Restores the volumes of lost nodes, which `nodes` has the ids of. */
  | { kind: 'restore-nodes'; nodes: string[] }
  /** Restores the last good backup of a volume whose data is lost. */
  | { kind: 'restore-volume'; volume: string; node: string }
  /**
   * Makes a backup set, which is a backup of a whole stack. A backup whose data has shrunk a lot is normally treated as
   * suspect. With `accept`, it counts as good anyway.
   */
  | { kind: 'back-up-stack'; stack: string; accept: boolean }
  | {
      kind: 'restore-stack';
      stack: string;
      /** The backup set to restore: its id, the cluster that made it, and the backup target that stores it. */
      set: { id: string; cluster: string; target: string };
      mode: 'in-place' | 'copy' | 'test';
      /** The name of the new stack. Used only in the mode `copy`. */
      copyName: string;
      /**
       * Used only in the modes `copy` and `test`, which restore an isolated copy of the stack (`test` removes it
       * afterwards). `allowEgress` lets the copy connect to the outside. `dropConstraints` ignores placement
       * constraints that no node meets.
       */
      allowEgress: boolean;
      dropConstraints: boolean;
    }
  /** `operation` is the operation's id, so that a later operation is not cancelled by mistake. */
  | { kind: 'cancel-stack-operation'; stack: string; operation: string }
  /**
   * `target` is written as for `swarm alert silence`, or is "" for the whole cluster. `duration` is a text such as
   * "2h".
   */
  | { kind: 'silence'; target: string; duration: string; comment: string }
  | { kind: 'end-silence'; target: string }
  /** Without `receiver`, the kind of channel is detected from the URL. No response contains any part of the URL. */
  | {
      kind: 'add-channel';
      url: string;
      name: string;
      receiver?: AlertReceiverKind | undefined;
      deploys?: string | undefined;
    }
  | { kind: 'test-channel'; channel: string }
  | { kind: 'remove-channel'; channel: string }
  | { kind: 'end-sign-in'; id: string };

export type ActionByKind<Kind extends WebUiAction['kind']> = Extract<WebUiAction, { kind: Kind }>;

export interface ActionPlan {
  /** The equivalent `swarm` command. "" if there is none. */
  command: string;
  /** What will be lost. The dialog begins with these sentences, and with `downtimes`. */
  losses: string[];
  /** What will be down, and for how long. */
  downtimes: string[];
  /** Set if the action replaces or deletes data: the name that the user must type. */
  nameToConfirm?: string;
  /** What a user accepts by confirming this plan. Its `losses` say what that costs. */
  consent?: ConsentOptions;
  /** Set if the deploy is an app upgrade that can be tried on a copy first, and is not anyway. */
  canRehearse?: true;
  changes: PlannedChange[];
  /** The changes as lines of text, where another program has planned them. */
  output?: string;
  /** Sentences about the action as a whole. */
  notes: string[];
  warnings: string[];
  /** Whether the action would change nothing, since the cluster is already in the requested state. */
  isNothing: boolean;
  /** A hash of the state that the plan is based on. The call 'action.run' is refused if that state has changed. */
  basis: string;
}

export interface PlannedChange {
  verb: 'create' | 'update' | 'remove';
  /** The kind of object, such as "service", "secret" or "node". */
  kind: string;
  name: string;
  /** The reason for the change, or a short remark. May be "". */
  why: string;
  differences: SettingDifference[];
  /** Which tasks start, stop or move, and which cannot be placed. */
  effects: PlannedTaskEffect[];
}

export interface ActionResult {
  /** A sentence that describes the stored change. */
  text: string;
  /** The signing secret of a new webhook. It is never shown again. */
  secret?: string;
}

export interface ActionCalls {
  'action.plan': CallSignature<WebUiAction, ActionPlan>;
  /**
   * Responds when the cluster has stored the change, which the cluster then carries out by itself. Cancelling the call
   * does not stop the action.
   */
  'action.run': CallSignature<{ action: WebUiAction; basis: string }, ActionResult>;
}
