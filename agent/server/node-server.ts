/**
 * The HTTP server for the requests that managers may send to this node's engine: to inspect the containers of its tasks
 * and work in them, to copy images, to free disk space, and to work on volumes. All other requests are refused.
 *
 * Owns: the connections that it serves. Never: serves the swarm's API, or shows a container that belongs to no task.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Clock } from '../../lib/clock.js';
import type { EngineProxy } from '../../engine/proxy/proxy.js';
import { errorAnswer, ok, responseOn, send } from '../../engine/http/answer.js';
import { Overlays } from '../../engine/overlays.js';
import { connectToPort } from './port.js';
import { filters, flag, filtersText } from '../../engine/http/query.js';
import { inspectContainer, listContainers } from '../../engine/proxy/show-containers.js';
import { translated, type Question } from '../../engine/proxy/translated.js';
import { checkedArchive, ImageContents } from './image-contents.js';
import type { BuiltImages } from '../disk/built-images.js';
import { pruneImages } from '../disk/prune.js';
import { CLEAR_LOGS, clearLogs } from '../../engine/log-files.js';
import { targetOf, type Target } from '../../engine/http/target.js';
import { onUpgrade } from '../../engine/http/upgrades.js';
import type { Volumes } from '../volumes/volumes.js';
import type { CallServer } from './calls.js';
import { CALLS_PATH } from '../../model/volume/calls/calls.js';
import { TASK_LABEL } from '../../engine/labels.js';

export interface NodeServerOptions {
  engine: EngineProxy;
  volumes: Volumes;
  /** Serves the managers' RPC calls. Default: no calls are served. */
  calls?: CallServer;
  /** Whether the container belongs to one of this node's tasks. */
  isTasks: (containerId: string) => boolean;
  builtImages: Pick<BuiltImages, 'asked'>;
  clock: Clock;
  log: Log;
}

/** The responses for these paths are filtered to the containers of tasks. */
const LISTS = '/(containers/json|events)';
/** `{container}` is the full id of a task's container, `{exec}` the id of an exec instance in one. */
const CALLS: readonly (readonly [methods: string, pattern: string])[] = [
  ['GET HEAD', '/containers/{container}/(json|top|logs|stats|changes|archive)'],
  ['PUT', '/containers/{container}/archive'],
  ['POST', '/containers/{container}/(exec|attach|resize|wait|kill|port/[0-9]{1,5})'],
  ['GET', '/exec/{exec}/json'],
  ['POST', '/exec/{exec}/(start|resize)'],
  ['GET', '/images/[^/].*/(json|get)'],
  ['POST', '/images/(load|prune)'],
  ['POST', CLEAR_LOGS],
  ['GET', '/volumes(/[^/]+)?'],
  ['GET PUT', '/volumes/{volume}/archive'],
  ['GET HEAD', '/(_ping|version|info)'],
  ['GET', LISTS],
];
/**
 * Whether the request's connection may be upgraded from HTTP. After an upgrade, nothing on the connection is checked.
 */
const isUpgradable = ({ method, url = '' }: IncomingMessage): boolean =>
  method === 'POST' && /^[^?]*\/(attach|start|port\/\d+)(\?|$)/.test(url);
const IMAGE = /^\/images\/(.+)\/json$/;
const VOLUME = /^\/volumes\/([^/]+)\/archive$/;

/**
 * Responses that this node translates, since only it knows which of its engine's bridges stand for which overlay
 * networks.
 */
const SHOWN = [
  [/^\/containers\/json$/, listContainers],
  [/^\/containers\/[^/]+\/json$/, inspectContainer],
] as const;

/** Returns the name of the RPC call (calls.ts) that the request makes, or "". */
function callOf({ method, url = '/' }: IncomingMessage): string {
  const { path } = targetOf(url);
  return method === 'POST' && path.startsWith(CALLS_PATH) ? path.slice(CALLS_PATH.length) : '';
}

/** Splits "name=value". */
function pairOf(label: string): [string, string] {
  const at = label.indexOf('=');
  return at < 0 ? [label, ''] : [label.slice(0, at), label.slice(at + 1)];
}

const COMPILED = CALLS.map(([methods, pattern]) => ({
  methods: methods.split(' '),
  path: new RegExp(`^${pattern.replace(/\{(\w+)\}/g, '(?<$1>[^/]+)')}$`),
}));

export class NodeServer {
  readonly #options: NodeServerOptions;
  readonly #server: Server;
  readonly #streams = new Set<Duplex>();
  readonly #overlays: Overlays;
  readonly #contents: ImageContents;

  constructor(options: NodeServerOptions) {
    this.#options = options;
    this.#overlays = new Overlays(options.engine.client);
    this.#contents = new ImageContents(options.engine.client, options.log);
    this.#server = createServer({ requestTimeout: 0, keepAliveTimeout: 0 }); // streams may be silent for days
    this.#server.on('request', (request, response) => {
      response.on('error', () => undefined); // the client has disconnected
      this.#answer(request, response).catch((error: unknown) => this.#refuse(response, error));
    });
    onUpgrade(this.#server, isUpgradable, (request, stream, head) => {
      this.#upgrade(request, stream, head).catch((error: unknown) => this.#refuse(responseOn(stream, request), error));
    });
  }

  /** Answers the requests on `stream` until it closes. */
  serve(stream: Duplex): void {
    this.#streams.add(stream);
    stream.on('close', () => this.#streams.delete(stream));
    stream.on('error', () => undefined);
    this.#server.emit('connection', stream);
  }
  close(): void {
    for (const stream of this.#streams) stream.destroy();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { engine, calls, builtImages, clock } = this.#options;
    const call = callOf(request);
    if (calls?.has(call)) return calls.serve(call, request, response);
    const { asked, url, path, query } = await this.#checked(request);
    const look = request.method === 'GET' ? SHOWN.find(([shown]) => shown.test(path))?.[1] : undefined;
    const forward = async () => engine.forward(request, response, await engine.pathOf(url, asked));
    const [, volume] = VOLUME.exec(path) ?? [];
    if (volume !== undefined) return this.#copyVolume(volume, query, request, response);
    if (path === '/images/prune') return send(response, ok(await pruneImages(engine.client, query, clock.now())));
    if (path === CLEAR_LOGS) return send(response, ok(await clearLogs(engine.client, query.getAll('service'))));
    const [, image] = IMAGE.exec(path) ?? [];
    if (image !== undefined) await builtImages.asked(image);
    if (path === '/images/load' && !flag(query, 'checked')) {
      const to = await engine.pathOf(url, asked);
      return engine.forward(request, response, to, checkedArchive(request, query.get('variants')));
    }
    const show =
      IMAGE.test(path) && flag(query, 'content') ? (question: Question) => this.#showContent(question) : look;
    if (!show) return forward();
    const gone = new AbortController();
    response.on('close', () => gone.abort(swarmError('CANCELLED', { why: 'the manager has gone' })));
    await show({ engine, overlays: this.#overlays, response, asked, url, query, call: { signal: gone.signal } });
  }

  /** Adds the field `ContentDigests` to the engine's response about an image. */
  #showContent(question: Question): Promise<undefined> {
    return translated(question, async (body) => {
      const image = body as { Id: string; ContentDigests?: string[] | undefined };
      const digests = await this.#contents.digestsOf(image.Id, question.call.signal);
      if (digests) image.ContentDigests = digests;
      return digests !== undefined;
    });
  }

  async #copyVolume(
    name: string,
    query: URLSearchParams,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const { volumes } = this.#options;
    if (request.method === 'GET') return volumes.send(name, { live: flag(query, 'live'), response });
    const upload = {
      replace: flag(query, 'replace'),
      labels: Object.fromEntries(query.getAll('label').map((label) => pairOf(label))),
      ...{ archive: request, isAwaited: () => !response.destroyed },
    };
    send(response, ok(await volumes.receive(name, upload)));
  }

  async #upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): Promise<void> {
    const { engine } = this.#options;
    const { asked, url, path } = await this.#checked(request);
    const [, container = '', port] = /^\/containers\/([^/]+)\/port\/(\d+)$/.exec(path) ?? [];
    if (port !== undefined)
      return connectToPort({ engine: engine.client, container, port: Number(port), stream, head });
    await engine.upgrade(request, stream, head, await engine.pathOf(url, asked));
  }

  /** Checks that the request is allowed, and returns its parsed URL. Throws NOT_FOR_MANAGERS, CONTAINER_NOT_FOUND. */
  async #checked({ method = '', url = '/' }: IncomingMessage): Promise<Target> {
    const target = targetOf(url);
    const { path, query } = target;
    const found = COMPILED.find((call) => call.methods.includes(method) && call.path.test(path));
    if (!found || target.node !== undefined) throw swarmError('NOT_FOR_MANAGERS', { method, path });
    const { container, exec } = found.path.exec(path)?.groups ?? {};
    const id = exec === undefined ? container : await this.#containerOf(exec);
    if (id !== undefined && !this.#options.isTasks(id)) throw swarmError('CONTAINER_NOT_FOUND', { id });
    if (!new RegExp(`^${LISTS}$`).test(path)) return target;
    const wanted = query.has('filters') ? filters(query) : {};
    const label = { values: [...(wanted.label?.values ?? []), TASK_LABEL] };
    query.set('filters', filtersText({ ...wanted, label }));
    return { ...target, url: `${path}?${query.toString()}` };
  }

  async #containerOf(exec: string): Promise<string> {
    const { client } = this.#options.engine;
    const found = await client.find<{ ContainerID: string }>(`/exec/${encodeURIComponent(exec)}/json`);
    return found?.ContainerID ?? exec; // engines forget an exec instance soon after its end
  }

  #refuse(response: ServerResponse, error: unknown): void {
    if (!(error instanceof SwarmError)) this.#options.log.error({ err: error }, 'a request of a manager failed');
    if (response.headersSent) return void response.destroy();
    const known = error instanceof SwarmError ? error : swarmError('INTERNAL', { detail: messageOf(error) });
    send(response, errorAnswer(known, false));
  }
}
