/**
 * `/swarm/layers/…`, our extension of the Docker API that uploads an image to a manager layer by layer, and loads it on
 * nodes. A client asks which layers are missing, sends those, and then has the nodes load the image. In each handler,
 * `exchange` has the HTTP request and response, and `call` has the caller's identity and abort signal.
 */
import { createOkResponse } from '../../engine/http/response.js';
import type { Cancel } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { isLayerId, type ImageName, type NodeLoadResult } from '../../model/image/layers.js';
import { readBody, type ApiExchange, type RouteHandler } from '../exchange.js';
import { Auditor } from '../routing/audit.js';

export const listMissingLayers: RouteHandler = async (exchange) => {
  const body = toFields(await readBody(exchange));
  const image = parseImageReference(body['image']);
  const layers = parseList('layers', body['layers'], limits.image_layers_max).map(parseLayerId);
  return createOkResponse({ missing: await exchange.cluster().uploads.listMissing({ image, layers }, exchange.call) });
};

export const receiveLayer: RouteHandler = async ({ cluster, request, params, query, call }) => {
  const chunks = request.iterator({ destroyOnReturn: false }) as AsyncIterableIterator<Buffer>;
  try {
    await cluster().uploads.receive(
      { image: parseImageReference(query.get('image')), id: parseLayerId(params['id']) },
      chunks,
      call,
    );
    return createOkResponse({});
  } catch (error) {
    throw request.errored ? swarmError('CANCELLED', { why: 'the upload was broken off' }) : error;
  } finally {
    // Drains the request, since some clients read the response only after they have sent the whole body.
    void chunks.return?.().then(() => request.resume());
  }
};

/**
 * Sends the lowest `count` layers to the nodes while the client still uploads the others. Responds with one JSON line
 * per node.
 */
export const preloadLayers: RouteHandler = async (exchange) => {
  const { response, call } = exchange;
  const { image, config, count, nodes } = toFields(await readBody(exchange));
  const preload = {
    image: parseImageReference(image),
    config: parseConfig(config),
    count: parseCount(count),
    nodes: parseNodes(nodes),
  };
  const onNode = (result: NodeLoadResult): void => void response.write(`${JSON.stringify(result)}\n`);
  await exchange.cluster().uploads.preload(preload, call, onNode).finally(startKeepAlive(exchange));
  response.end();
  return undefined;
};

/** Has the nodes load the uploaded image under `names`. Responds with one JSON line per node. */
export const loadLayers: RouteHandler = async (exchange) => {
  const { response, call, events, log } = exchange;
  const body = toFields(await readBody(exchange));
  const names = parseList('names', body['names'], limits.image_names_max).map(parseImageWithPlatforms);
  const [nodes, config] = [parseNodes(body['nodes']), parseConfig(body['config'])];
  const { uploads, containers } = exchange.cluster();
  const images = names.map(({ name }) => name);
  const onNode = (result: NodeLoadResult): void => {
    if (result.error === undefined)
      new Auditor(events, log).recordLoad(exchange, { images, nodeId: result.node }, containers);
    response.write(`${JSON.stringify(result)}\n`);
  };
  await uploads.load({ names, config, nodes }, call, onNode).finally(startKeepAlive(exchange));
  response.end();
  return undefined;
};

/**
 * Sends empty lines while engines unpack a large image, since network routers drop idle connections. Returns a function
 * that stops it.
 */
function startKeepAlive({ response, clock }: ApiExchange): Cancel {
  const sendKeepAlive = (): void => {
    response.write('\n');
    cancel = clock.after(limits.node_call_beat_ms, sendKeepAlive);
  };
  let cancel = clock.after(limits.node_call_beat_ms, sendKeepAlive);
  return () => cancel();
}

const invalidFieldError = (field: string, value: unknown, expected: string): Error =>
  swarmError('REQUEST_UNFIT', { field, value: typeof value === 'string' ? value.slice(0, 100) : '…', expected });

const toFields = (body: unknown): Partial<Record<string, unknown>> => (typeof body === 'object' && body ? body : {});

function parseString(field: string, value: unknown): string {
  if (typeof value === 'string') return value;
  throw invalidFieldError(field, value, 'expected a text');
}

function parseList(field: string, value: unknown, max: number): unknown[] {
  if (Array.isArray(value) && value.length <= max) return value;
  throw invalidFieldError(field, value, `expected a list of at most ${max}`);
}

const parseNodes = (value: unknown): string[] =>
  parseList('nodes', value, limits.image_load_nodes_max).map((node) => parseString('nodes', node));

/** `config` is the text of the image's JSON configuration. */
function parseConfig(value: unknown): string {
  const config = parseString('config', value);
  if (config.length > limits.image_answer_bytes_max) throw invalidFieldError('config', '…', 'it is too long');
  return config;
}

function parseCount(value: unknown): number {
  if (typeof value === 'number' && Number.isInteger(value) && value > 0) return value;
  throw invalidFieldError('count', value, 'expected a whole number above 0');
}

function parseLayerId(value: unknown): string {
  if (typeof value === 'string' && isLayerId(value)) return value;
  throw invalidFieldError('layer', value, 'expected "sha256:" and 64 hex digits');
}

function parseImageReference(value: unknown): string {
  if (typeof value === 'string' && /^[\w.:/[\]-]{1,400}$/.test(value)) return value;
  throw invalidFieldError('image', value, 'expected the name of an image, without a digest');
}

/** `variants` is only set for a multi-platform image: the image names of the single platforms, separated by commas. */
function parseImageWithPlatforms(value: unknown): ImageName {
  const { name, variants } = toFields(value);
  return {
    name: parseImageReference(name),
    variants: variants === undefined ? undefined : parseString('variants', variants),
  };
}
