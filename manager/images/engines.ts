/** Inspects and copies the images of nodes, over the same connections as `swarm image push`. */
import type { IncomingMessage } from 'node:http';
import type { TaskContainers } from '../../model/cluster-api.js';
import { EngineFailure, type EngineClient } from '../../engine/client.js';
import { buildsOf, checkLoaded, exportQuery, type InspectedImage } from '../../engine/images/answers.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { withTag } from '../../model/image/reference.js';
import { nodeEngine } from '../tunnels/node-engine.js';
import type { Copy, Finding } from './decide.js';

/** Both calls reject with any error of a node or of the way to it, and when `signal` is aborted. */
export interface ImageEngines {
  /** Returns a finding for each image, in their order. */
  inspect(nodeId: string, images: readonly string[], signal: AbortSignal): Promise<Finding[]>;
  copy(copy: Copy, signal: AbortSignal): Promise<void>;
}

export function imageEngines(dial: TaskContainers['dial'], onCopied: TaskContainers['noteLoad']): ImageEngines {
  async function on<T>(nodeId: string, signal: AbortSignal, use: (engine: EngineClient) => Promise<T>): Promise<T> {
    const { engine, close } = nodeEngine(() => dial(nodeId, signal));
    return use(engine).finally(close);
  }
  return {
    inspect: (nodeId, images, signal) =>
      on(nodeId, signal, async (engine) => {
        const findings: Finding[] = [];
        for (const image of images) findings.push(await inspect(engine, image, signal));
        return findings;
      }),
    copy: ({ image, build, from, to }, signal) =>
      on(from, signal, async (source) => {
        // Without a tag, the engine would send the images of all tags.
        const path = `${pathOf(withTag(image))}/get`;
        const upload = await source.stream('GET', path, { query: exportQuery(build), signal });
        await on(to, signal, async (target) => {
          const request = { query: { quiet: 1 }, headers: { 'Content-Type': 'application/x-tar' }, upload, signal };
          checkLoaded(await textOf(await target.stream('POST', '/images/load', request)));
          if ((await inspect(target, image, signal)) === 'missing')
            throw swarmError('IMAGE_NOT_FOUND', { image, detail: 'the engine does not have it after loading it' });
          onCopied({ images: [image], nodeId: to, author: '' });
        });
      }),
  };
}

const pathOf = (image: string): string => `/images/${encodeURIComponent(image)}`;

async function inspect(engine: EngineClient, image: string, signal: AbortSignal): Promise<Finding> {
  try {
    const answer = await engine.stream('GET', `${pathOf(image)}/json`, { query: { manifests: 1 }, signal });
    const inspected = JSON.parse(await textOf(answer)) as InspectedImage;
    return { created: Date.parse(inspected.Created ?? '') || 0, builds: buildsOf(inspected) };
  } catch (error) {
    if (error instanceof EngineFailure && error.statusCode === 404) return 'missing';
    throw error;
  }
}

async function textOf(answer: IncomingMessage): Promise<string> {
  let text = '';
  for await (const piece of answer.setEncoding('utf8')) {
    text += String(piece);
    if (text.length > limits.image_answer_bytes_max)
      throw swarmError('ENGINE_REFUSED', { action: 'reading the answer of the node', detail: 'it is too long' });
  }
  return text;
}
