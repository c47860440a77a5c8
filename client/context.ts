/**
 * What the deploy of a stack needs from its caller, and what it reports back. A deploy computes a plan (a list of
 * operations), and normally stores it as a revision, which the leader then executes.
 */
import type { Cancel, Clock } from '../lib/clock.js';
import type { Random } from '../lib/random.js';
import type { ClusterAccess } from '../model/cluster-access.js';
import type { WarningRuleMethod } from '../model/warnings/proposal.js';
import type { AppUpgradeGate } from '../proto/gen/swarm/v1/AppUpgradeGate.js';
import type { ServiceDowntime } from '../proto/gen/swarm/v1/ServiceDowntime.js';
import type { FolderConversion } from '../proto/gen/swarm/v1/FolderConversion.js';
import type { ObjectKind, PlanStep } from '../stackfiles/plan/operations.js';

/** The methods of `ClusterApi` that a deploy calls. */
export type DeployMethod =
  | WarningRuleMethod
  | `list${'Secrets' | 'Configs' | 'StackRevisions' | 'BackupSets' | 'StackBackups'}`
  | `get${'Service' | 'RevisionNeeds' | 'StackDefinition'}`
  | `${'create' | 'update' | 'remove'}${'Service' | 'Secret' | 'Config'}`
  | `${'list' | 'set'}StackVariables`
  | 'countDisruptions'
  | 'createNetwork'
  | 'deployStack'
  | 'recoverObjects'
  | 'commitFilesets'
  | 'uploadFileset'
  | 'previewFileset'
  | 'matchSecret'
  | 'resolveImage'
  | 'serviceLogs'
  | 'watch';

/**
 * `cluster` is a manager in this process, or a client of a remote manager. Aborting `call.signal` interrupts every
 * wait.
 */
export interface DeployContext<Method extends DeployMethod = DeployMethod> extends ClusterAccess<Method> {
  clock: Clock;
  random: Random;
  /**
   * Lets the caller interrupt the deploy's watching of tasks, in addition to `call.signal`. The listener is registered
   * only during that phase: the CLI catches Ctrl-C then, and at other times lets Ctrl-C end the process.
   */
  onInterrupt?: (listener: () => void) => Cancel;
}

/** An image for which its registry gave no digest. */
export interface UnresolvedImage {
  image: string;
  reason: string;
  /** Whether the request contained the caller's credentials. */
  withAuth: boolean;
  /** Whether all services with this image are already pinned to a digest of it, which they keep. */
  isKept?: boolean;
}

/** A progress event of a deploy. It is plain data, and contains neither credentials nor the data of secrets. */
export type DeployProgress =
  | { type: 'images-unresolved'; images: UnresolvedImage[] }
  /** The managers have accepted the plan, and nothing is changed yet. */
  | { type: 'checked'; warnings: readonly string[]; downtimes: readonly ServiceDowntime[]; notes?: readonly string[] }
  /** What comes before an app upgrade has entered a new phase. */
  | { type: 'upgrade-gate'; gate: AppUpgradeGate }
  /** The rehearsal has passed. */
  | { type: 'rehearsed'; gate: AppUpgradeGate }
  /** New lines about a slow start in the rehearsal's copy. */
  | { type: 'log'; lines: readonly string[] }
  /** Services of the stack that are no longer in its files, and keep running. */
  | { type: 'orphans'; isRepeated?: true; services: readonly string[]; inactive?: readonly string[] | undefined }
  /** The deploy is not stored as a revision that the leader executes, so it stops if the command does. */
  | { type: 'no-revision'; why: string }
  /** The upload of a file or folder of the project (the directory of the stack files) begins. */
  | { type: 'sending-files'; path: string }
  /** The copying of bind-mounted host folders into volumes (`--convert-folders`) has entered a new phase. */
  | { type: 'converting'; conversion: FolderConversion }
  /** An operation of the plan begins. */
  | { type: 'step'; step: PlanStep }
  /**
   * The next service to be deployed takes over a port from these services. The deploy waits until their updates have
   * finished, because a rollback of those updates would need the port again.
   */
  | { type: 'waiting-for-port'; services: string[] }
  /**
   * A new network cannot be created yet: a removed network has the same name, and keeps it until its last tasks have
   * stopped.
   */
  | { type: 'waiting-for-network'; why: string }
  /**
   * An unused secret or config could not be removed. `isUnknown`: no response came, so the removal may have succeeded.
   */
  | { type: 'not-removed'; kind: ObjectKind; name: string; why: string; isUnknown: boolean };

export type DeployReporter = (progress: DeployProgress) => void;
