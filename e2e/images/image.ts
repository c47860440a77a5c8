import { createHash, randomUUID } from 'node:crypto';
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createTextFile, writeTar } from '../../engine/archives/write-tar.js';
import { CACHE } from './cache.js';
import type { Layer } from './layer.js';

/** How containers of the image start, with the field names of the image's configuration (OCI image-spec, config.md). */
export interface ImageConfig {
  Env?: string[];
  Entrypoint?: string[];
  Cmd?: string[];
  User?: string;
  WorkingDir?: string;
  ExposedPorts?: Record<string, object>;
  Volumes?: Record<string, object>;
  Labels?: Record<string, string>;
  StopSignal?: string;
  Healthcheck?: { Test: string[]; Interval?: number; Timeout?: number; Retries?: number; StartPeriod?: number };
}

export interface Image {
  /** The name without a registry. */
  name: string;
  config: ImageConfig;
  layers: readonly Layer[];
}

const ARCHITECTURES: Partial<Record<string, string>> = { x64: 'amd64' };

/**
 * Returns the configuration file, whose digest is the image's id. It contains no current time, so the same image always
 * has the same id.
 */
export function configFile({ config, layers }: Image): { text: string; digest: string } {
  const text = JSON.stringify({
    architecture: ARCHITECTURES[process.arch] ?? process.arch,
    os: 'linux',
    created: new Date(0).toISOString(),
    config,
    rootfs: { type: 'layers', diff_ids: layers.map(({ digest }) => digest) },
  });
  return { text, digest: `sha256:${createHash('sha256').update(text).digest('hex')}` };
}

/** Returns a file for `docker load`, in the format of `docker save`. It is created once per image. */
export async function archiveOf(image: Image): Promise<string> {
  const { text, digest } = configFile(image);
  const hex = digest.replace('sha256:', '');
  const path = join(CACHE, `${image.name.replaceAll(/[/:]/g, '_')}-${hex.slice(0, 16)}.docker.tar`);
  if (existsSync(path)) return path;
  const files = image.layers.map(({ digest: layer }) => `${layer.replace('sha256:', '')}.tar`);
  const manifest = JSON.stringify([{ Config: `${hex}.json`, RepoTags: [tagged(image.name)], Layers: files }]);
  const tar = writeTar(async (add) => {
    for (const [index, { file, size }] of image.layers.entries())
      await add({ name: files[index] ?? '', size, content: createReadStream(file) });
    await add(createTextFile(`${hex}.json`, text));
    await add(createTextFile('manifest.json', manifest));
  });
  const draft = `${path}.${randomUUID()}`; // other callers, also in this process, may create the same archive
  await pipeline(tar, createWriteStream(draft));
  await rename(draft, path);
  return path;
}

export const tagged = (name: string): string => (name.includes(':') ? name : `${name}:latest`);
