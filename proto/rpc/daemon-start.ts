/**
 * Identifies the start of a node's daemon that a session belongs to. Managers use it to notice two machines that run as
 * one node (manager/cluster/dispatcher/clones.ts). It is metadata of the call.
 */
import { Metadata } from '@grpc/grpc-js';

export interface DaemonStart {
  /** Name of this start. Each start has a new one. */
  name: string;
  /** Whether a manager has refused the daemon as a copy of another machine. */
  isCopy: boolean;
}

const NAME = 'swarm-start';
const COPY = 'swarm-copy';
/** Longer than any name that daemons choose. */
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
