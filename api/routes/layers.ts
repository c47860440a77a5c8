/**
 * `/swarm/layers/…`: uploads an image to a manager layer by layer, and loads it on nodes. These routes are our
 * extension of the Docker API; their types are in model/image/layers.ts.
 */
import { ok } from '../../engine/http/answer.js';
import type { Cancel } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { isLayerId, type ImageName, type NodeLoaded } from '../../model/image/layers.js';
import { readBody, type Exchange, type Route } from '../exchange.js';
import { Auditor } from '../routing/audit.js';

export const missingLayers: Route = async (exchange) => {
  const body = fieldsOf(await readBody(exchange));
  const image = nameIn(body['image']);
  const layers = listIn('layers', body['layers'], limits.image_layers_max).map(layerIn);
  return ok({ missing: await exchange.cluster().uploads.missing({ image, layers }, exchange.call) });
};

export const receiveLayer: Route = async ({ cluster, request, params, query, call }) => {
  const pieces = request.iterator({ destroyOnReturn: false }) as AsyncIterableIterator<Buffer>;
  try {
    await cluster().uploads.receive({ image: nameIn(query.get('image')), id: layerIn(params['id']) }, pieces, call);
    return ok({});
  } catch (error) {
    throw request.errored ? swarmError('CANCELLED', { why: 'the upload was broken off' }) : error;
  } finally {
    // Drains the request, since some clients read the response only after they have sent the whole body.
    void pieces.return?.().then(() => request.resume());
  }
};

export const preloadLayers: Route = async (exchange) => {
  const { response, call } = exchange;
  const { image, config, count, nodes } = fieldsOf(await readBody(exchange));
  const preload = { image: nameIn(image), config: configIn(config), count: countIn(count), nodes: nodesIn(nodes) };
  const onNode = (end: NodeLoaded): void => void response.write(`${JSON.stringify(end)}\n`);
  await exchange.cluster().uploads.preload(preload, call, onNode).finally(keepAlive(exchange));
  response.end();
  return undefined;
};

export const loadLayers: Route = async (exchange) => {
  const { response, call, events, log } = exchange;
  const body = fieldsOf(await readBody(exchange));
  const names = listIn('names', body['names'], limits.image_names_max).map(imageNameIn);
  const [nodes, config] = [nodesIn(body['nodes']), configIn(body['config'])];
  const { uploads, containers } = exchange.cluster();
  const images = names.map(({ name }) => name);
  const onNode = (end: NodeLoaded): void => {
    if (end.error === undefined)
      new Auditor(events, log).recordLoad(exchange, { images, nodeId: end.node }, containers);
    response.write(`${JSON.stringify(end)}\n`);
  };
  await uploads.load({ names, config, nodes }, call, onNode).finally(keepAlive(exchange));
  response.end();
  return undefined;
};

/** Sends empty lines while engines unpack a large image, since routers drop idle connections. */
function keepAlive({ response, clock }: Exchange): Cancel {
  const beat = (): void => {
    response.write('\n');
    cancel = clock.after(limits.node_call_beat_ms, beat);
  };
  let cancel = clock.after(limits.node_call_beat_ms, beat);
  return () => cancel();
}

const unfit = (field: string, value: unknown, expected: string): Error =>
  swarmError('REQUEST_UNFIT', { field, value: typeof value === 'string' ? value.slice(0, 100) : '…', expected });

const fieldsOf = (body: unknown): Partial<Record<string, unknown>> => (typeof body === 'object' && body ? body : {});

function textIn(field: string, value: unknown): string {
  if (typeof value === 'string') return value;
  throw unfit(field, value, 'expected a text');
}

function listIn(field: string, value: unknown, max: number): unknown[] {
  if (Array.isArray(value) && value.length <= max) return value;
  throw unfit(field, value, `expected a list of at most ${max}`);
}

const nodesIn = (value: unknown): string[] =>
  listIn('nodes', value, limits.image_load_nodes_max).map((node) => textIn('nodes', node));

function configIn(value: unknown): string {
  const config = textIn('config', value);
  if (config.length > limits.image_answer_bytes_max) throw unfit('config', '…', 'it is too long');
  return config;
}

function countIn(value: unknown): number {
  if (typeof value === 'number' && Number.isInteger(value) && value > 0) return value;
  throw unfit('count', value, 'expected a whole number above 0');
}

function layerIn(value: unknown): string {
  if (typeof value === 'string' && isLayerId(value)) return value;
  throw unfit('layer', value, 'expected "sha256:" and 64 hex digits');
}

function nameIn(value: unknown): string {
  if (typeof value === 'string' && /^[\w.:/[\]-]{1,400}$/.test(value)) return value;
  throw unfit('image', value, 'expected the name of an image, without a digest');
}

function imageNameIn(value: unknown): ImageName {
  const { name, variants } = fieldsOf(value);
  return { name: nameIn(name), variants: variants === undefined ? undefined : textIn('variants', variants) };
}
