/**
 * An incarnation is one run of a node's daemon. An agent sends it as metadata of its session. Managers use it to detect
 * clones: two machines that run as the same node (manager/cluster/dispatcher/clone-detector.ts).
 */
import { Metadata } from '@grpc/grpc-js';

export interface DaemonIncarnation {
  /** The incarnation id, which is new at each start of the daemon. */
  name: string;
  /** Whether a manager has rejected the daemon as a clone of another machine. */
  isCopy: boolean;
}

const INCARNATION_KEY = 'swarm-start';
const CLONE_KEY = 'swarm-copy';
/** Longer than any id that daemons generate. */
const ID_LENGTH_MAX = 64;

export function incarnationToMetadata({ name, isCopy }: DaemonIncarnation): Metadata {
  const metadata = new Metadata();
  metadata.set(INCARNATION_KEY, name);
  if (isCopy) metadata.set(CLONE_KEY, 'yes');
  return metadata;
}

/** Returns undefined for a daemon of an earlier version. */
export function incarnationFromMetadata(metadata: Metadata): DaemonIncarnation | undefined {
  const [name] = metadata.get(INCARNATION_KEY);
  if (name === undefined) return undefined;
  return { name: String(name).slice(0, ID_LENGTH_MAX), isCopy: metadata.get(CLONE_KEY).length > 0 };
}
