/** `ClusterApi` over the control socket, as far as the code in model/, stackfiles/deploy/ and web/ needs it. */
import type { ClientReadableStream } from '@grpc/grpc-js';
import { shellQuote } from '../lib/shell-quote.js';
import type { ClusterAccess } from '../model/cluster-access.js';
import type { Call, ClusterApi, Sink } from '../model/cluster-api.js';
import { makeGrant } from '../proto/access-objects.js';
import { makeSilence } from '../proto/alert-objects.js';
import type { ControlClient } from '../proto/gen/swarm/v1/Control.js';
import {
  makeCluster,
  makeConfig,
  makeNetwork,
  makeRoute,
  makeSecret,
  makeServiceRevision,
  makeStackRevision,
  makeVolume,
  storedNode,
  storedService,
  storedTask,
} from '../proto/objects.js';
import type { Context } from '../stackfiles/deploy/context.js';
import type { PageMethod } from '../web/server/backend.js';
import type { App } from './app.js';
import { unary } from './call.js';
import { streamError } from './clients.js';
import { WITH_TEST } from './commands/alert/channels.js';

/** A registry or a backup target may be far away, and the engine may first try other addresses of it. */
const FAR_TIMEOUT_MS = 60_000;

/** Returns what a command gives to these libraries. Ctrl-C interrupts their waits. */
export function contextOf({ control, io }: App): Context & ClusterAccess<PageMethod> {
  return {
    cluster: clusterClient(control),
    call: { caller: { kind: 'local' }, signal: new AbortController().signal },
    clock: io.clock,
    random: io.random,
    onInterrupt: (listener) => io.onInterrupt(listener),
  };
}

/** Each method retries as `unary` does, and finds out in the same way whether a change without an answer was made. */
export function clusterClient(control: ControlClient): Pick<ClusterApi, PageMethod> {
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
    resolveImage: (request) => unary(control, 'ResolveImage', request, { timeoutMs: FAR_TIMEOUT_MS }),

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
    listRoutes: async (request) => {
      const { routes, ...rest } = await unary(control, 'ListRoutes', request);
      return { ...rest, routes: routes.map((one) => ({ ...one, route: makeRoute(one.route ?? {}) })) };
    },

    getNetwork: (request) => unary(control, 'GetNetwork', request),

    getNode: (request) => unary(control, 'GetNode', request).then(storedNode),
    updateNode: (request) => unary(control, 'UpdateNode', request).then(storedNode),
    previewDrain: (request) => unary(control, 'PreviewDrain', request),
    getTask: (request) => unary(control, 'GetTask', request).then(storedTask),
    explainTask: (request) => unary(control, 'ExplainTask', request),
    promote: (request) => unary(control, 'Promote', request, { shownBy: 'swarm service ls' }),
    listServiceRevisions: async (request) => ({
      revisions: (await unary(control, 'ListServiceRevisions', request)).revisions.map(makeServiceRevision),
    }),

    getVolume: (request) => unary(control, 'GetVolume', request).then(makeVolume),
    previewMove: (request) => unary(control, 'PreviewMove', request),
    moveVolume: (request) => unary(control, 'MoveVolume', request, { shownBy: 'swarm volume ls' }).then(makeVolume),
    cancelVolumeOperation: (request) => unary(control, 'CancelVolumeOperation', request).then(makeVolume),
    listBackups: (request) => unary(control, 'ListBackups', request, { timeoutMs: FAR_TIMEOUT_MS }),

    getHealth: (request) => unary(control, 'GetHealth', request),
    getUsage: (request) => unary(control, 'GetUsage', request),
    listAlertChannels: (request) => unary(control, 'ListAlertChannels', request),
    addAlertChannel: (request) => unary(control, 'AddAlertChannel', request, WITH_TEST),
    testAlertChannel: (request) => unary(control, 'TestAlertChannel', request, WITH_TEST),
    removeAlertChannel: (request) => unary(control, 'RemoveAlertChannel', request, { shownBy: 'swarm alert ls' }),
    setSilence: (request) =>
      unary(control, 'SetSilence', request, { shownBy: 'swarm alert silences' }).then(makeSilence),
    endSilence: (request) =>
      unary(control, 'EndSilence', request, { shownBy: 'swarm alert silences' }).then(makeSilence),
    listGrants: async (request) => ({ grants: (await unary(control, 'ListGrants', request)).grants.map(makeGrant) }),
    revokeGrants: async (request) => ({
      grants: (await unary(control, 'RevokeGrants', request, { shownBy: 'swarm ui ls' })).grants.map(makeGrant),
    }),

    watch: async (request, call, sink) => {
      await pipe(control, 'Watch', control.Watch(request), call, sink);
      if (!call.signal.aborted) throw streamError(control, 'Control.Watch', undefined);
    },
    serviceLogs: (request, call, sink) => pipe(control, 'ServiceLogs', control.ServiceLogs(request), call, sink),
    timeline: (request, call, sink) => pipe(control, 'Timeline', control.Timeline(request), call, sink),
  };
}

/** Resolves when the stream is complete, or the call is cancelled. */
function pipe<Message>(
  control: ControlClient,
  method: string,
  stream: ClientReadableStream<Message>,
  { signal }: Call,
  sink: Sink<Message>,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const finish = (settle: () => void): void => {
      signal.removeEventListener('abort', end);
      stream.removeAllListeners('error').on('error', () => stream.destroy()); // a cancellation is reported as an error
      stream.cancel();
      settle();
    };
    const end = (): void => finish(resolve);
    signal.addEventListener('abort', end);
    stream.on('data', (message: Message) => {
      if (sink.write(message)) return;
      stream.pause();
      sink.onDrain(() => stream.resume());
    });
    stream.on('error', (error) => finish(() => reject(streamError(control, `Control.${method}`, error))));
    stream.on('end', end);
    if (signal.aborted) end();
  });
}
