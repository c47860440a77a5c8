/**
 * An incarnation is one run of a node's daemon. An agent sends it as metadata of its session. Managers use it to detect
 * clones: two machines that run as the same node (manager/cluster/dispatcher/clones.ts).
 */
import { Metadata } from '@grpc/grpc-js';

export interface DaemonStart {
  /** The incarnation id, which is new at each start of the daemon. */
  name: string;
  /** Whether a manager has rejected the daemon as a clone of another machine. */
  isCopy: boolean;
}

const NAME = 'swarm-start';
const COPY = 'swarm-copy';
/** Longer than any id that daemons generate. */
const NAME_MAX = 64;

export function startToMetadata({ name, isCopy }: DaemonStart): Metadata {
  const metadata = new Metadata();
  metadata.set(NAME, name);
  if (isCopy) metadata.set(COPY, 'yes');
  return metadata;
}

/** Returns undefined for a daemon of an earlier version. */
export function startFromMetadata(metadata: Metadata): DaemonStart | undefined {
  const [name] = metadata.get(NAME);
  if (name === undefined) return undefined;
  return { name: String(name).slice(0, NAME_MAX), isCopy: metadata.get(COPY).length > 0 };
}
