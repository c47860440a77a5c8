/**
 * The resources of the node's reverse proxy on its host: containers and a folder. This file can find and remove them
 * without loading the rest of the proxy's code.
 */
import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { classifyOwnContainer } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { systemTmpfs } from '../dependencies/tmpfs.js';
import type { Engine } from '../engine/engine.js';
import type { CommandRunner } from '../network/commands.js';

export interface ProxyHost {
  nodeId: string;
  engine: Engine;
  commands: CommandRunner;
  /** The folder for the proxy's files. A tmpfs is mounted there if it is not one yet. */
  proxyDir: string;
  clock: Clock;
  random: Random;
  log: Log;
}

/** The value of this label is the node's id. */
export const OWNER_LABEL = 'swarm-ts.proxy.node';
/** This label and the next store the two fields of `ProxyImage` on a proxy container. */
export const IMAGE_LABEL = 'swarm-ts.proxy.image';
export const PIN_LABEL = 'swarm-ts.proxy.pin';

export interface ProxyImage {
  /**
   * The image's name in the cluster's settings or, after a renewal, its pin. A proxy container is replaced when this
   * name changes, but not when only `pin` changes.
   */
  image: string;
  /** The image's reference by digest, which a node pulls if it lacks `image`. "" if the digest is not known yet. */
  pin: string;
}

export interface ProxyContainer extends ProxyImage {
  id: string;
  /** A sequence number. A new proxy container gets a higher number than all existing ones. */
  number: number;
}

export const formatProxyContainerName = (nodeId: string, number: number): string => `swarm-proxy.${number}.${nodeId}`;

/** Returns this node's proxy containers, the newest first. */
export async function listProxyContainers({
  engine,
  nodeId,
}: Pick<ProxyHost, 'engine' | 'nodeId'>): Promise<ProxyContainer[]> {
  return (await engine.listContainers({ [OWNER_LABEL]: nodeId }))
    .filter((container) => classifyOwnContainer(container) === 'proxy')
    .flatMap(({ id, name, labels }) => {
      const number = Number(name.split('.')[1]);
      const [image, pin] = [labels[IMAGE_LABEL] ?? '', labels[PIN_LABEL] ?? ''];
      return name === formatProxyContainerName(nodeId, number) ? [{ id, number, image, pin }] : [];
    })
    .sort((a, b) => b.number - a.number);
}

/** Removes the proxy's containers and folder. Open requests get a second to finish. Throws the errors of the engine. */
export async function removeProxy(host: Pick<ProxyHost, 'engine' | 'nodeId' | 'proxyDir'>): Promise<void> {
  const { engine, proxyDir } = host;
  for (const { id } of await listProxyContainers(host)) {
    await Promise.allSettled([engine.stopContainer(id, 1_000)]); // if this fails, the removal kills it
    await engine.removeContainer(id);
  }
  await removeProxyFolder(proxyDir);
}

export async function removeProxyFolder(path: string): Promise<void> {
  if (!existsSync(path)) return;
  for (const name of await readdir(path)) await rm(join(path, name), { recursive: true, force: true });
  await systemTmpfs.remove(path);
}
