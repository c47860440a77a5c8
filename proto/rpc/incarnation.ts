/**
 * An incarnation is one process of a node's daemon, from its start to its exit. An agent sends it as gRPC metadata when
 * it connects to a manager. Managers use it to detect clones: two machines that run as the same node.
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

export function incarnationFromMetadata(metadata: Metadata): DaemonIncarnation {
  const [name = ''] = metadata.get(INCARNATION_KEY);
  return { name: String(name).slice(0, ID_LENGTH_MAX), isCopy: metadata.get(CLONE_KEY).length > 0 };
}
