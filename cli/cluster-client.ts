/** `ClusterApi` over the control socket, as far as the code in model/ and stackfiles/deploy/ needs it. */
import { shellQuote } from '../lib/shell-quote.js';
import type { Call, ClusterApi, Sink } from '../model/cluster-api.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import type { WatchEvent } from '../proto/gen/swarm/v1/WatchEvent.js';
import type { WatchRequest } from '../proto/gen/swarm/v1/WatchRequest.js';
import {
  makeCluster,
  makeConfig,
  makeNetwork,
  makeSecret,
  makeStackRevision,
  makeVolume,
  storedNode,
  storedService,
  storedTask,
} from '../proto/objects.js';
import type { Context, DeployMethod } from '../stackfiles/deploy/context.js';
import type { App } from './app.js';
import { unary } from './call.js';
import { streamError } from './clients.js';

/** The registry may be far away, and the engine may first try other addresses of it. */
const RESOLVE_TIMEOUT_MS = 60_000;

/** Returns what a command gives to these libraries. Ctrl-C interrupts their waits. */
export function contextOf({ control, io }: App): Context {
  return {
    cluster: clusterClient(control),
    call: { caller: { kind: 'local' }, signal: new AbortController().signal },
    clock: io.clock,
    random: io.random,
    onInterrupt: (listener) => io.onInterrupt(listener),
  };
}

/** Each method retries as `unary` does, and finds out in the same way whether a change without an answer was made. */
function clusterClient(control: ControlClient): Pick<ClusterApi, DeployMethod> {
  return {
    getCluster: (request) => unary(control, 'GetCluster', request).then(makeCluster),
    listVolumes: async (request) => ({
      volumes: (await unary(control, 'ListVolumes', request)).volumes.map(makeVolume),
    }),
    listNodes: async (request) => ({ nodes: (await unary(control, 'ListNodes', request)).nodes.map(storedNode) }),
    listTasks: async (request) => ({ tasks: (await unary(control, 'ListTasks', request)).tasks.map(storedTask) }),

    listServices: async (request) => {
      const { services } = await unary(control, 'ListServices', request);
      return { services: services.map((listed) => ({ ...listed, service: storedService(listed.service) })) };
    },
    getService: (request) => unary(control, 'GetService', request).then(storedService),
    createService: (request) => unary(control, 'CreateService', request).then(storedService),
    updateService: (request) => unary(control, 'UpdateService', request).then(storedService),
    removeService: (request) => unary(control, 'RemoveService', request),
    getRevisionNeeds: (request) => unary(control, 'GetRevisionNeeds', request),
    listStackRevisions: async (request) => ({
      revisions: (await unary(control, 'ListStackRevisions', request)).revisions.map(makeStackRevision),
    }),
    deployStack: async (request) => {
      const shownBy = `swarm stack history ${shellQuote(request.stack)}`;
      const { revision } = await unary(control, 'DeployStack', request, { shownBy });
      return { revision: revision && makeStackRevision(revision) };
    },
    preview: (request) => unary(control, 'Preview', request),
    resolveImage: (request) => unary(control, 'ResolveImage', request, { timeoutMs: RESOLVE_TIMEOUT_MS }),

    listSecrets: async (request) => ({
      secrets: (await unary(control, 'ListSecrets', request)).secrets.map(makeSecret),
    }),
    matchSecret: (request) => unary(control, 'MatchSecret', request),
    createSecret: (request) => unary(control, 'CreateSecret', request).then(makeSecret),
    updateSecret: (request) => unary(control, 'UpdateSecret', request).then(makeSecret),
    removeSecret: (request) => unary(control, 'RemoveSecret', request),

    listConfigs: async (request) => ({
      configs: (await unary(control, 'ListConfigs', request)).configs.map(makeConfig),
    }),
    getConfig: (request) => unary(control, 'GetConfig', request).then(makeConfig),
    createConfig: (request) => unary(control, 'CreateConfig', request).then(makeConfig),
    updateConfig: (request) => unary(control, 'UpdateConfig', request).then(makeConfig),
    removeConfig: (request) => unary(control, 'RemoveConfig', request),

    listNetworks: async (request) => ({
      networks: (await unary(control, 'ListNetworks', request)).networks.map(makeNetwork),
    }),
    createNetwork: (request) => unary(control, 'CreateNetwork', request).then(makeNetwork),
    findListeners: (request) => unary(control, 'FindListeners', request),

    watch: (request, call, sink) => watch(control, request, call, sink),
  };
}

function watch(control: ControlClient, request: WatchRequest, { signal }: Call, sink: Sink<WatchEvent>): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) return resolve();
    const stream = control.Watch(request);
    const finish = (settle: () => void): void => {
      signal.removeEventListener('abort', abort);
      stream.removeAllListeners('error').on('error', () => stream.destroy()); // a cancellation is reported as an error
      stream.cancel();
      settle();
    };
    const abort = (): void => finish(resolve);
    const broken = (error?: Error): void => finish(() => reject(streamError(control, 'Control.Watch', error)));
    signal.addEventListener('abort', abort);
    stream.on('data', (event: WatchEvent) => {
      if (sink.write(event)) return;
      stream.pause();
      sink.onDrain(() => stream.resume());
    });
    stream.on('error', broken);
    stream.on('end', () => broken());
  });
}
