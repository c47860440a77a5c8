/** The nodes' side of model/volume/calls/, on the simulated disks. All that the managers do with it is real. */
import { getEventListeners } from 'node:events';
import { must } from '../../../lib/assert.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { CallNode } from '../../../manager/access/tunnels/node-calls.js';
import type { NodeCallName, NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import type { Cluster } from '../cluster.js';
import { Archive } from '../postgres/archive.js';
import { promotionCalls } from '../postgres/promotion.js';
import { runScript } from '../postgres/scripts.js';
import { Servers } from '../postgres/servers.js';
import type { Surroundings } from '../surroundings.js';
import { surveyAnonymousVolumes } from './anonymous-volumes.js';
import { backupCalls } from './backup-calls.js';
import { contentOf, findingOf, type Content, type Staged } from './disk.js';
import { folderCalls } from './folder-calls.js';
import { Freezer } from './freezer.js';
import { checkAtRest, inUse, sourceOn, type CallContext, type DiskObserver, type Handlers } from './handlers.js';
import { Holders } from './holders.js';
import type { Host } from './host.js';
import type { Machine } from './machine.js';
import type { Process } from './process.js';
import { BYTES, Vault } from './vault.js';
import { WorkerCopies } from './worker-copies.js';

/** For a request to arrive, and again for its answer. */
const DELAYS = [2, 2, 5, 20, 50, 500];
/** How often a call looks whether its node still hangs. */
const POLL: Millis = 100;
/** They would fill the trace. */
const FREQUENT = ['volume-survey', 'archive-command'];

function refuseDeletion(): never {
  throw swarmError('USAGE', { why: 'a simulated target keeps its backups' });
}

export class NodeCalls {
  readonly servers: Servers;
  readonly vault: Vault;
  readonly holders: Holders;
  readonly archive: Archive;
  readonly freezer: Freezer;
  readonly workerCopies = new WorkerCopies();
  /** Returns why the program in the container has not saved, or "". */
  saveMemory: (host: Host, containerId: string) => string = () => 'its image has no redis-cli';
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  readonly #handlers: Handlers;
  readonly #signals = new Set<AbortSignal>();

  constructor(cluster: Cluster, around: Surroundings, observer: DiskObserver) {
    this.#cluster = cluster;
    this.#around = around;
    const { clock } = around;
    const servers = (this.servers = new Servers(cluster, around));
    const vault = (this.vault = new Vault(clock));
    const archive = (this.archive = new Archive(clock));
    const freezer = (this.freezer = new Freezer(around));
    const holders = (this.holders = new Holders(cluster, vault));
    this.#handlers = {
      ...volumeCalls(around, observer),
      ...transferCalls([]),
      ...backupCalls({ clock, vault, archive, servers, freezer, holders }),
      ...archive.calls,
      ...promotionCalls(servers, observer),
      'archive-command': (request, host) => runScript(servers, host, request),
      'backup-save-memory': ({ containerId }, host) => ({ obstacle: this.saveMemory(host, containerId) }),
      // A rehearsal then waits for the reports of its copy, as with a node that does not answer.
      'task-listens': () => ({ isSilent: false }),
      ...logCalls,
      ...previewCalls,
      'image-clean': () => ({}),
      'image-room': () => ({ fits: true }),
      // No simulated commit has anything to build.
      'build-begin': () => ({ memoryBytes: 2 ** 30 }),
      'build-end': () => ({}),
      'anonymous-volumes': ({ services }, host) => ({ volumes: surveyAnonymousVolumes(host, services) }),
      ...folderCalls,
      'backup-summary': refuseDeletion,
      'backup-delete': refuseDeletion,
      ...holders.calls,
      ...this.workerCopies.calls,
      ...routeCalls,
      ...freezer.calls,
    };
  }

  /** Returns the calls of one manager. One that breaks may have done its work. */
  from(manager: Machine, { clock }: Process): CallNode {
    const { dice, trace } = this.#around;
    return async (node, name, request, options) => {
      this.#signals.add(options.signal);
      await sleep(clock, dice.pick(DELAYS), options.signal);
      const host = this.#cluster.members.find(({ id }) => id === node);
      const daemon = host?.daemon;
      const isReached = (): boolean =>
        host?.daemon === daemon && host !== undefined && !this.#cluster.network.isCut(host.ip, manager.ip);
      if (!host || !daemon?.inbox.session || !isReached())
        throw swarmError('NODE_AWAY', { node, why: 'it does not answer' });
      if (!host.engine.isUp) throw swarmError('ENGINE_UNREACHABLE', { addr: node, detail: 'connection refused' });
      const waitWhileHanging = async (): Promise<void> => {
        for (let waited = 0; isReached() && (daemon.isStalled || host.engine.isHanging); waited += POLL) {
          if (waited >= limits.node_call_silence_ms) throw swarmError('NODE_CALL_BROKEN', { node, detail: 'silent' });
          await sleep(clock, POLL, options.signal);
        }
        if (!isReached()) throw swarmError('NODE_CALL_BROKEN', { node, detail: 'the answer ended early' });
      };
      await waitWhileHanging();
      if (!FREQUENT.includes(name)) trace(`call: ${name} on ${node} ${JSON.stringify(request).slice(0, 100)}`);
      const work = async (...times: Millis[]): Promise<void> => {
        await sleep(clock, dice.pick(times), options.signal);
        await waitWhileHanging();
      };
      const result = await this.#handle(name, request, host, { ...options, work });
      await work(...DELAYS);
      return result;
    };
  }

  /** Node.js keeps a combined signal while it has listeners, so a call that never ends would keep its whole world. */
  release(): void {
    for (const signal of this.#signals)
      for (const listener of getEventListeners(signal, 'abort'))
        signal.removeEventListener('abort', listener as () => void);
  }

  /** The product would take an error of the model for a call that has failed, and go on. */
  async #handle<Name extends NodeCallName>(
    name: Name,
    request: NodeCallRequest<Name>,
    host: Host,
    context: CallContext,
  ): Promise<NodeCallResult<Name>> {
    try {
      return await this.#handlers[name](request, host, context);
    } catch (error) {
      if (!(error instanceof SwarmError) && !context.signal.aborted) this.#around.onFatal(name, error);
      throw error;
    }
  }
}

/** Simulated tasks write no lines. */
const logCalls = { 'logs-search': () => ({}), 'logs-purge': () => ({}) };

/** These only feed the warnings of plans. */
const previewCalls = {
  'project-merge-preview': () => ({ conflicts: [] }),
  'image-volumes': () => ({ images: [] }),
  'compose-projects': () => ({ projects: [], existing: [] }),
};

const routeCalls = {
  'route-answers': async ({ serviceIds }, { daemon }) => ({
    counts: (await daemon?.proxy?.getRecentTotals(serviceIds)) ?? [],
  }),
} satisfies Partial<Handlers>;

const volumeCalls = ({ clock }: Surroundings, observer: DiskObserver) =>
  ({
    'volume-survey': ({ names, unread = [], marked = false }, { disk }) => ({
      now: clock.now(),
      found: [...disk.volumes].flatMap(([name, copy]): NodeCallResult<'volume-survey'>['found'] => {
        const isAsked = names?.includes(name) ?? true;
        if (copy.mark === '' && (isAsked || marked)) disk.isWritten(name);
        if (!isAsked && !(marked && copy.mark !== '')) return [];
        const stack = disk.tmpfsCreators.get(name);
        const finding = {
          ...findingOf(copy),
          shared: disk.driverVolumes.has(name),
          ...(stack && { tmpfs: true, stack }),
        };
        return [[name, { ...finding, ...((!isAsked || unread.includes(name)) && { modified: 0 }) }]];
      }),
    }),
    'volume-mark': ({ name, mark, replaces, notice }, { disk }) => {
      if (mark === '' && disk.volumes.get(name)?.mark) disk.isWritten(name);
      const marked = disk.mark(name, mark, replaces, notice);
      if (!marked) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
      return marked;
    },
    'volume-remove': ({ name, keepsContainers = false }, host) => {
      const { disk, engine } = host;
      if (engine.usersOf(name).some(({ state }) => keepsContainers || state !== 'exited')) throw inUse(name);
      for (const { id } of engine.usersOf(name)) engine.destroy(id);
      const copy = disk.volumes.get(name);
      disk.remove(name);
      if (copy) observer.noteRemoved(host, name, copy);
      return {};
    },
    'staging-adopt': ({ volume, staging, mark }, host) => {
      const staged = stagedOn(host, { volume, staging });
      host.daemon?.staged.delete(staging);
      checkAtRest(host, volume);
      const setAside = host.disk.adopt(volume, staged);
      if (staged.isBackup) observer.noteRestored(host, volume);
      return { setAside, ...(mark !== undefined && host.disk.mark(volume, mark)) };
    },
    'project-volumes': ({ names }, { disk }) => ({
      volumes: names
        .filter((name) => disk.volumes.has(name))
        .map((name) => ({ name, has_data: disk.isWritten(name), is_seeded: true })),
    }),
    'staging-create': ({ staging }, { daemon }) => {
      daemon?.staged.set(staging, { writes: 0n, modified: 0, isBackup: true });
      return {};
    },
    'staging-discard': ({ volume }, { daemon }) => {
      for (const name of daemon?.staged.keys() ?? []) if (name.startsWith(`${volume}.`)) daemon?.staged.delete(name);
      return {};
    },
  }) satisfies Partial<Handlers>;

/** Each pass carries the whole content, as its index in `sent`. */
const transferCalls = (sent: Content[]) =>
  ({
    'transfer-open': ({ staging }, { daemon }) => {
      daemon?.staged.set(staging, { writes: 0n, modified: 0, isBackup: false });
      return { root: { uid: 0, gid: 0 }, freeBytes: 1_000 * BYTES };
    },
    'transfer-scan': ({ volume, last, mark }, host) => {
      sourceOn(host, volume, mark);
      if (last) checkAtRest(host, volume);
      return { bytes: 1, files: 1, others: 0 };
    },
    'transfer-send': async ({ volume }, host, { download }) => {
      const digest = String(sent.push(contentOf(sourceOn(host, volume))) - 1);
      await download?.(Buffer.from(digest));
      return { digest, labels: {} };
    },
    'transfer-receive': async (names, host, { upload = [] }) => {
      const staged = stagedOn(host, names);
      let digest = '';
      for await (const piece of upload) digest += Buffer.from(piece).toString();
      if (digest !== '') Object.assign(staged, must(sent[Number(digest)], 'the content of a pass'));
      return { digest };
    },
    'transfer-close': () => ({}),
    'image-layers': () => ({ present: 0, image: '', partial: [] }),
    'image-remove-partial': () => ({}),
    'image-prepare': ({ image }, { engine }) => {
      if (!engine.images.has(image) && !engine.registry.has(image))
        throw swarmError('IMAGE_NOT_FOUND', { image, detail: 'manifest unknown' });
      return {};
    },
  }) satisfies Partial<Handlers>;

function stagedOn({ daemon }: Host, { volume, staging }: { volume: string; staging: string }): Staged {
  const staged = daemon?.staged.get(staging);
  if (!staged) throw swarmError('STAGING_GONE', { name: volume });
  return staged;
}
