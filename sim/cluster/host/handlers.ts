/** What the simulated handlers of a node's calls share. */
import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { NodeCallOptions } from '../../../manager/access/tunnels/node-calls.js';
import type { NodeCallName, NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import { isSameCopy } from '../../../model/volume/marks.js';
import type { Copy } from './disk.js';
import type { Host } from './host.js';

/** Learns what calls have done to the data. */
export interface DiskObserver {
  noteRestored(host: Host, name: string): void;
  noteRemoved(host: Host, name: string, copy: Copy): void;
  notePromoted?(host: Host, name: string): void;
}

export interface CallContext extends NodeCallOptions {
  /** Takes one of these times. Throws if the call has broken meanwhile, since a node then stops its work. */
  work: (...times: Millis[]) => Promise<void>;
}

export type Handlers = {
  [Name in NodeCallName]: (
    request: NodeCallRequest<Name>,
    host: Host,
    context: CallContext,
  ) => NodeCallResult<Name> | Promise<NodeCallResult<Name>>;
};

export function sourceOn({ disk }: Host, name: string, mark?: string): Copy {
  const copy = disk.volumes.get(name);
  if (!copy || !isSameCopy(copy, mark)) throw swarmError('VOLUME_MISSING', { name });
  return copy;
}
export function checkAtRest({ engine }: Host, name: string): void {
  if (engine.runsOn(name)) throw inUse(name);
}
export const inUse = (name: string): Error => swarmError('IN_USE', { kind: 'volume', name, users: 'containers' });
