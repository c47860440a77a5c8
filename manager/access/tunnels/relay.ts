/**
 * Lets a node reach a repository of the built-in backup target on another node, its holder. Nodes have no open port, so
 * the manager that makes the call joins a tunnel from the node with a tunnel to the holder.
 *
 * The right to do so is a grant: for one node, one repository, and the time of one call. This manager names the
 * repository to the holder, and never reads what it relays. So nothing that the node sends can choose another one.
 */
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { throttleBulk } from '../../../lib/bulk-throttle.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { trackSpentBuffer } from '../../../lib/spent-buffers.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import type { NodeCallName, NodeCallRequest } from '../../../model/volume/calls/calls.js';
import { REPOSITORIES_PATH, type RepositoryAccess, type RepositoryGrant } from '../../../model/volume/calls/holder.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { CallNode } from './node-calls.js';
import { createNodeEngineClient, pingNode } from './node-engine.js';
import type { TransferPacer } from './pacer.js';
import type { TunnelBroker } from './tunnels.js';

export interface RepositoryRelayOptions {
  tunnels: Pick<TunnelBroker, 'dial' | 'admit'>;
  pacer: TransferPacer;
  view: StoreView;
  random: Random;
}

const ACCESS_BY_CALL: Partial<Record<NodeCallName, RepositoryAccess>> = {
  'backup-store': 'store',
  'backup-confirm': 'clean',
  'backup-check': 'clean',
  'backup-prune': 'clean',
};

export const chooseAccess = (name: NodeCallName): RepositoryAccess => ACCESS_BY_CALL[name] ?? 'read';

const findRepository = (request: NodeCallRequest<NodeCallName>): ResticRepository | undefined =>
  'repository' in request ? request.repository : undefined;

/** Wraps `callNode`. A call with a held repository then throws HOLDER_AWAY as soon as its holder is lost. */
export function withRepositoryRelay(options: RepositoryRelayOptions, callNode: CallNode): CallNode {
  return async (nodeId, name, request, callOptions) => {
    const repository = findRepository(request);
    if (!repository?.held) return callNode(nodeId, name, request, callOptions);
    const { id, nodeId: holderId } = repository.held;
    const grant: RepositoryGrant = {
      id: generateId(options.random),
      holderName: formatNodeName(options.view, holderId),
    };
    const ending = new AbortController();
    const signal = AbortSignal.any([callOptions.signal, ending.signal]);
    const fail = (cause: unknown): void => {
      const error = swarmError('HOLDER_AWAY', { node: grant.holderName, detail: getErrorMessage(cause) }, { cause });
      ending.abort(holderId === nodeId ? cause : error);
    };
    const opened = Promise.withResolvers<void>();
    const opening = { id, grantId: grant.id, access: chooseAccess(name) };
    callNode(holderId, 'holder-open', opening, { signal, download: () => Promise.resolve(opened.resolve()) }).catch(
      fail,
    );
    try {
      await raceWithAbort(opened.promise, signal);
      if (holderId !== nodeId) grant.managerAddr = startRelay(options, { grant, nodeId, holderId, signal, fail });
      return await callNode(
        nodeId,
        name,
        { ...request, repository: { ...repository, grant } },
        { ...callOptions, signal },
      );
    } finally {
      ending.abort(swarmError('CANCELLED', { why: 'the call has ended' }));
    }
  };
}

interface RelayedCall {
  grant: RepositoryGrant;
  nodeId: string;
  holderId: string;
  /** Ends the relay, with all its connections. */
  signal: AbortSignal;
  fail: (cause: unknown) => void;
}

/** Returns the address at which the node opens its tunnels. */
function startRelay({ tunnels, pacer }: RepositoryRelayOptions, call: RelayedCall): string {
  const { grant, nodeId, holderId, signal, fail } = call;
  signal.throwIfAborted();
  const connect = (id: string) => createNodeEngineClient(() => tunnels.dial(id, signal));
  const [holder, pinged] = [connect(holderId), [connect(nodeId), connect(holderId)]];
  // A ping to the sender waits behind its data too. So this also paces what the manager receives.
  const pace = pacer.share(() => Promise.all(pinged.map(({ engine }) => pingNode(engine, signal))));
  const streams = new Set<Duplex>();
  const track = (stream: Duplex): Duplex => {
    streams.add(stream);
    return stream.on('error', () => undefined).on('close', () => streams.delete(stream));
  };
  signal.addEventListener('abort', () => {
    for (const stream of streams) stream.destroy();
    for (const { close } of [holder, ...pinged]) close();
  });
  const copy = (from: Duplex, to: Duplex): Promise<void> => pipeline(pace(readChunks(from)), to);
  const relay = async (fromNode: Duplex): Promise<void> => {
    const toHolder = track(await holder.engine.upgrade(`${REPOSITORIES_PATH}${grant.id}`, { signal }));
    // restic repeats a request whose connection has broken, so that is no failure of the call.
    if (!signal.aborted) await Promise.allSettled([Promise.race([copy(fromNode, toHolder), copy(toHolder, fromNode)])]);
    toHolder.destroy();
  };
  let connectionCount = 0;
  return tunnels.admit({ id: grant.id, nodeId, signal }, (stream) => {
    if (connectionCount >= limits.held_connections_max) return void stream.destroy();
    connectionCount++;
    void relay(track(stream))
      .catch(fail)
      .finally(() => {
        connectionCount--;
        stream.destroy();
      });
  });
}

async function* readChunks(stream: Duplex): AsyncGenerator<Buffer> {
  for await (const chunk of throttleBulk<Buffer>(stream.iterator({ destroyOnReturn: false }))) {
    trackSpentBuffer(chunk);
    yield chunk;
  }
}
