/**
 * The HTTP server for the requests that managers may send to this node's engine: to inspect the containers of its tasks
 * and work in them, to copy, pull and build images, to free disk space, and to work on volumes. All other requests are
 * refused.
 *
 * It does not listen, but serves the connections that the node has opened to a manager. It never serves the swarm's
 * API, or shows a container that belongs to no task.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Clock } from '../../lib/clock.js';
import type { EngineProxy } from '../../engine/proxy/proxy.js';
import { forwardRedactedLogs, parseLogRequest, type FindLogRedaction } from '../../engine/proxy/redacted-logs.js';
import { toErrorResponse, createOkResponse, createResponseOnStream, sendResponse } from '../../engine/http/response.js';
import { OverlayTranslator } from '../../engine/overlays.js';
import { acceptUpgrade, connectToPort } from './port.js';
import { parseFilters, parseFlag, formatFilters } from '../../engine/http/query.js';
import { inspectContainer, listContainers } from '../../engine/proxy/show-containers.js';
import { forwardTranslated, type EngineQueryContext } from '../../engine/proxy/translate.js';
import { verifyImageArchive, ImageDigestCache } from './image-contents.js';
import type { BuiltImageCleaner } from '../disk/built-images.js';
import { pruneImages } from '../disk/prune.js';
import { CLEAR_LOGS_PATH, clearLogs } from '../../engine/log-files.js';
import { parseRequestTarget, type RequestTarget } from '../../engine/http/target.js';
import { onUpgrade } from '../../engine/http/upgrades.js';
import type { VolumeArchiveService } from '../volumes/volumes.js';
import type { HolderService } from '../holder/service.js';
import type { NodeCallServer } from './calls.js';
import { parseBuiltImageStack } from '../../model/image/built.js';
import { CALLS_PATH } from '../../model/volume/calls/calls.js';
import { REPOSITORIES_PATH } from '../../model/volume/calls/holder.js';
import { TASK_LABEL } from '../../engine/labels.js';

export interface NodeServerOptions {
  engine: EngineProxy;
  volumes: VolumeArchiveService;
  /** Serves the managers' RPC calls. If undefined, none are served. */
  calls: NodeCallServer | undefined;
  /** Serves restic's protocol for the repositories that this node holds. If undefined, it holds none. */
  holder?: Pick<HolderService, 'serve'>;
  /** Whether the container belongs to one of this node's tasks. */
  isTaskContainer: (containerId: string) => boolean;
  findLogRedaction: FindLogRedaction;
  /** Is told when a manager asks for an image, so that the image is not cleaned up just then. */
  builtImages: Pick<BuiltImageCleaner, 'markRequested'>;
  clock: Clock;
  log: Log;
}

/** The responses for these paths are filtered to the containers of tasks. */
const LIST_PATHS = '/(containers/json|events)';
/** `{container}` is the full id of a task's container, `{exec}` the id of an exec instance in one. */
const ALLOWED_REQUESTS: readonly (readonly [methods: string, pattern: string])[] = [
  ['GET HEAD', '/containers/{container}/(json|top|logs|stats|changes|archive)'],
  ['PUT', '/containers/{container}/archive'],
  ['POST', '/containers/{container}/(exec|attach|resize|wait|kill|port/[0-9]{1,5})'],
  ['GET', '/exec/{exec}/json'],
  ['POST', '/exec/{exec}/(start|resize)'],
  ['GET', '/images/[^/].*/(json|get)'],
  ['POST', '/images/(load|prune)'],
  ['POST', '/images/create'], // renews the base images of builds
  ['POST', '/(build|grpc|session|images/[^/]+/tag)'], // BuildKit uses /grpc and /session
  ['DELETE', String.raw`/images/swarm\.internal/.+:draft-\w+`],
  ['POST', CLEAR_LOGS_PATH],
  ['GET', '/volumes(/[^/]+)?'],
  ['GET PUT', '/volumes/{volume}/archive'],
  ['GET HEAD', '/(_ping|version|info)'],
  ['GET', LIST_PATHS],
];
/**
 * Whether the request's connection may be upgraded from HTTP. After an upgrade, nothing on the connection is checked.
 */
const isUpgradable = ({ method, url = '' }: IncomingMessage): boolean =>
  method === 'POST' &&
  (url.startsWith(REPOSITORIES_PATH) || /^[^?]*\/(attach|start|grpc|session|port\/\d+)(\?|$)/.test(url));
const IMAGE_INSPECT_PATH = /^\/images\/(.+)\/json$/;
const VOLUME_ARCHIVE_PATH = /^\/volumes\/([^/]+)\/archive$/;

/**
 * Responses that this node translates, since only it knows which of its engine's bridges stand for which overlay
 * networks.
 */
const TRANSLATED_PATHS = [
  [/^\/containers\/json$/, listContainers],
  [/^\/containers\/[^/]+\/json$/, inspectContainer],
] as const;

/** Returns the name of the RPC call (calls.ts) that the request makes, or "". */
function getCallName({ method, url = '/' }: IncomingMessage): string {
  const { path } = parseRequestTarget(url);
  return method === 'POST' && path.startsWith(CALLS_PATH) ? path.slice(CALLS_PATH.length) : '';
}

/** Whether a request leaves the contents of images outside the swarm's own names to their registries. */
function keepsForeignImageNames({ path, query }: RequestTarget, contentType = ''): boolean {
  if (!/^\/(build|images\/create|images\/.+\/tag)$/.test(path)) return true;
  if (/form/i.test(contentType)) return false; // the engine prefers the fields of a form to the query
  if (path === '/images/create') return Boolean(query.get('fromImage')) && !query.has('fromSrc');
  const names = path === '/build' ? query.getAll('t') : [`${query.get('repo')}:${query.get('tag')}`];
  return names.length > 0 && names.every((name) => parseBuiltImageStack(name) !== undefined);
}

/** Splits "name=value". */
function parseLabel(label: string): [string, string] {
  const separator = label.indexOf('=');
  return separator < 0 ? [label, ''] : [label.slice(0, separator), label.slice(separator + 1)];
}

const ALLOWED_MATCHERS = ALLOWED_REQUESTS.map(([methods, pattern]) => ({
  methods: methods.split(' '),
  path: new RegExp(`^${pattern.replace(/\{(\w+)\}/g, '(?<$1>[^/]+)')}$`),
}));

export class NodeServer {
  readonly #options: NodeServerOptions;
  readonly #server: Server;
  readonly #streams = new Set<Duplex>();
  readonly #overlays: OverlayTranslator;
  readonly #imageDigests: ImageDigestCache;

  constructor(options: NodeServerOptions) {
    this.#options = options;
    this.#overlays = new OverlayTranslator(options.engine.client);
    this.#imageDigests = new ImageDigestCache(options.engine.client, options.log);
    // Streams may be silent for days.
    this.#server = createServer({ requestTimeout: 0, keepAliveTimeout: 0, shouldUpgradeCallback: isUpgradable });
    this.#server.on('request', (request, response) => {
      response.on('error', () => undefined); // the client has disconnected
      this.#handleRequest(request, response).catch((error: unknown) => this.#sendError(response, error));
    });
    onUpgrade(this.#server, (request, stream, head) => {
      this.#upgrade(request, stream, head).catch((error: unknown) =>
        this.#sendError(createResponseOnStream(stream, request), error),
      );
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

  /**
   * Serves an RPC call, or authorizes a Docker API request and answers it, mostly by forwarding it to the engine. Some
   * query parameters are swarm-ts's own:
   *
   * - An uploaded image archive is verified on its way to the engine, unless the flag `checked` is set.
   * - The flag `content` adds the image's content digests to an image inspection.
   */
  async #handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { engine, calls, findLogRedaction, builtImages, clock } = this.#options;
    const call = getCallName(request);
    if (calls?.has(call)) return calls.serve(call, request, response);
    const { apiVersion, url, path, query } = await this.#authorize(request);
    const containerId = parseLogRequest(request.method, path);
    const redaction = containerId && findLogRedaction(containerId);
    if (redaction)
      return forwardRedactedLogs(engine.client, { ...redaction, containerId }, { query, apiVersion }, response);
    const translate =
      request.method === 'GET' ? TRANSLATED_PATHS.find(([pattern]) => pattern.test(path))?.[1] : undefined;
    /** Passes the request to the engine, and its response back, unchanged. */
    const forward = async () => engine.forward(request, response, await engine.buildVersionedPath(url, apiVersion));
    const [, volume] = VOLUME_ARCHIVE_PATH.exec(path) ?? [];
    if (volume !== undefined) return this.#copyVolume(volume, query, request, response);
    if (path === '/images/prune')
      return sendResponse(response, createOkResponse(await pruneImages(engine.client, query, clock.now())));
    if (path === CLEAR_LOGS_PATH)
      return sendResponse(response, createOkResponse(await clearLogs(engine.client, query.getAll('service'))));
    const [, image] = IMAGE_INSPECT_PATH.exec(path) ?? [];
    if (image !== undefined) await builtImages.markRequested(image);
    if (path === '/images/load' && !parseFlag(query, 'checked')) {
      const enginePath = await engine.buildVersionedPath(url, apiVersion);
      return engine.forward(request, response, enginePath, verifyImageArchive(request, query.get('variants')));
    }
    const respond =
      IMAGE_INSPECT_PATH.test(path) && parseFlag(query, 'content')
        ? (context: EngineQueryContext) => this.#respondWithDigests(context)
        : translate;
    if (!respond) return forward();
    const disconnected = new AbortController();
    response.on('close', () => disconnected.abort(swarmError('CANCELLED', { why: 'the manager has gone' })));
    await respond({
      engine,
      overlays: this.#overlays,
      response,
      apiVersion,
      url,
      query,
      call: { signal: disconnected.signal },
    });
  }

  /**
   * Adds the field `ContentDigests` to the engine's response about an image. A content digest is a hash of an image's
   * files and settings, without its build metadata.
   */
  #respondWithDigests(context: EngineQueryContext): Promise<undefined> {
    return forwardTranslated(context, async (body) => {
      const image = body as { Id: string; ContentDigests?: string[] | undefined };
      const digests = await this.#imageDigests.getDigests(image.Id, context.call.signal);
      if (digests) image.ContentDigests = digests;
      return digests !== undefined;
    });
  }

  /**
   * Sends (GET) or receives (PUT) a volume's data as an archive. The flag `live` allows sending while a container with
   * the volume runs. `isAwaited` tells whether the client still waits for the upload's result; if not, the old data is
   * kept.
   */
  async #copyVolume(
    name: string,
    query: URLSearchParams,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const { volumes } = this.#options;
    if (request.method === 'GET') return volumes.send(name, { live: parseFlag(query, 'live'), response });
    const upload = {
      replace: parseFlag(query, 'replace'),
      labels: Object.fromEntries(query.getAll('label').map((label) => parseLabel(label))),
      ...{ archive: request, isAwaited: () => !response.destroyed },
    };
    sendResponse(response, createOkResponse(await volumes.receive(name, upload)));
  }

  async #upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): Promise<void> {
    const { engine, holder } = this.#options;
    if (holder && request.url?.startsWith(REPOSITORIES_PATH)) {
      acceptUpgrade(stream, head);
      return holder.serve(request.url.slice(REPOSITORIES_PATH.length), stream);
    }
    const { apiVersion, url, path } = await this.#authorize(request);
    const [, container = '', port] = /^\/containers\/([^/]+)\/port\/(\d+)$/.exec(path) ?? [];
    if (port !== undefined)
      return connectToPort({ engine: engine.client, container, port: Number(port), stream, head });
    await engine.upgrade(request, stream, head, await engine.buildVersionedPath(url, apiVersion));
  }

  /** Checks that the request is allowed, and returns its parsed URL. Throws NOT_FOR_MANAGERS, CONTAINER_NOT_FOUND. */
  async #authorize({ method = '', url = '/', headers }: IncomingMessage): Promise<RequestTarget> {
    const target = parseRequestTarget(url);
    const { path, query } = target;
    const matcher = ALLOWED_MATCHERS.find((call) => call.methods.includes(method) && call.path.test(path));
    if (!matcher || target.node !== undefined || !keepsForeignImageNames(target, headers['content-type']))
      throw swarmError('NOT_FOR_MANAGERS', { method, path });
    const { container, exec } = matcher.path.exec(path)?.groups ?? {};
    const id = exec === undefined ? container : await this.#findExecContainer(exec);
    if (id !== undefined && !this.#options.isTaskContainer(id)) throw swarmError('CONTAINER_NOT_FOUND', { id });
    if (!new RegExp(`^${LIST_PATHS}$`).test(path)) return target;
    const requestFilters = query.has('filters') ? parseFilters(query) : {};
    const label = { values: [...(requestFilters.label?.values ?? []), TASK_LABEL] };
    query.set('filters', formatFilters({ ...requestFilters, label }));
    return { ...target, url: `${path}?${query.toString()}` };
  }

  async #findExecContainer(exec: string): Promise<string> {
    const { client } = this.#options.engine;
    const instance = await client.find<{ ContainerID: string }>(`/exec/${encodeURIComponent(exec)}/json`);
    return instance?.ContainerID ?? exec; // an unknown exec id is no container id, so it is refused
  }

  #sendError(response: ServerResponse, error: unknown): void {
    if (!(error instanceof SwarmError)) this.#options.log.error({ err: error }, 'a request of a manager failed');
    if (response.headersSent) return void response.destroy();
    const known = error instanceof SwarmError ? error : swarmError('INTERNAL', { detail: getErrorMessage(error) });
    sendResponse(response, toErrorResponse(known, false));
  }
}
