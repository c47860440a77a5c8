/** What a deploy needs from its caller, and what it reports back. */
import type { Cancel, Clock } from '../../lib/clock.js';
import type { Random } from '../../lib/random.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import type { RuleMethod } from '../../model/warnings/proposal.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { FolderConversion } from '../../proto/gen/swarm/v1/FolderConversion.js';
import type { ObjectKind, Step } from '../plan/operations.js';

/** The methods of `ClusterApi` that a deploy calls. */
export type DeployMethod =
  | RuleMethod
  | `list${'Secrets' | 'Configs' | 'StackRevisions' | 'BackupSets'}`
  | `get${'Service' | 'Config' | 'RevisionNeeds'}`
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
  | 'watch';

/** `cluster` is a manager in this process, or a client of one. Aborting `call.signal` interrupts every wait. */
export interface Context<Method extends DeployMethod = DeployMethod> extends ClusterAccess<Method> {
  clock: Clock;
  random: Random;
  /**
   * Another way to interrupt, which is subscribed only while tasks are watched. A command catches Ctrl-C then, and lets
   * it end the process at all other times.
   */
  onInterrupt?: (listener: () => void) => Cancel;
}

/** An image for which its registry gave no digest. */
export interface UnresolvedImage {
  image: string;
  reason: string;
  /** Whether the request contained the caller's credentials. */
  withAuth: boolean;
  /** Whether all services with this image already have a digest of it, which they keep. */
  isKept?: boolean;
}

/** Plain data, which contains neither credentials nor the data of secrets. */
export type Progress =
  | { type: 'images-unresolved'; images: UnresolvedImage[] }
  /** The managers have accepted the plan, and nothing is changed yet. */
  | { type: 'checked'; warnings: readonly string[]; downtimes: readonly ServiceDowntime[] }
  /** As in `Plan`. */
  | { type: 'orphans'; services: readonly string[] }
  /** The deploy gets no revision, so it stops if the command does. */
  | { type: 'no-revision'; why: string }
  /** The upload of a file or folder of the project begins. */
  | { type: 'sending-files'; path: string }
  /** The conversion of folders to volumes is in a new phase. */
  | { type: 'converting'; conversion: FolderConversion }
  /** An operation of the plan begins. */
  | { type: 'step'; step: Step }
  /** The next service takes over a port, which a rollback of these services would need. */
  | { type: 'waiting-for-port'; services: string[] }
  /** A removed network has the name of a new one, until its last tasks have stopped. */
  | { type: 'waiting-for-network'; why: string }
  /** An unused secret or config could not be removed. `isUnknown`: no answer came, so it may be gone. */
  | { type: 'not-removed'; kind: ObjectKind; name: string; why: string; isUnknown: boolean };

export type Report = (progress: Progress) => void;
