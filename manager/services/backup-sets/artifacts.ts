/**
 * This file copies its artifacts between its tar file and this manager's disk: filesets, and the layers of images that
 * come from no registry. The backup's manifest lists its services and images. `StackOperationRun` is the context of a
 * running backup or restore. Its `cache` is this manager's image cache, in which an image is "complete" if all its
 * layers are stored, and `cache.layerSupply` transfers layers between it and the nodes' engines.
 */
import type { TarEntry } from '../../../engine/archives/tar-entries.js';
import type { AddFile } from '../../../engine/archives/write-tar.js';
import { choosePlatformImage, getHostPlatform } from '../../../engine/images/platforms.js';
import { parseLayerIds } from '../../../engine/images/content-digest.js';
import { countBytes } from '../../../lib/count-bytes.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { parseBuiltImageStack } from '../../../model/image/built.js';
import { withTag } from '../../../model/image/reference.js';
import { listFilesetRefs } from '../../../model/project/mounts.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import type { Service, SetManifest } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';
import { isTrustedManager, getUnpulledImages } from '../images/decide.js';
import { getImageStack } from '../images/supply.js';
import type { BackupImageProgress } from './image-progress.js';
import type { StackOperationRun } from './stack-run.js';

type BackupImages = SetManifest['images'];

/** Returns the services' filesets, keyed by their paths in the tar file. */
const mapFilesetEntries = (services: readonly Service[]): Map<string, FilesetRef> =>
  new Map(
    services
      .flatMap(({ spec }) => listFilesetRefs(spec.labels, spec.task_template))
      .map((fileset) => [`project/${fileset.digest}`, fileset]),
  );

/** Returns the images' layers, keyed by their paths in the tar file. */
const mapLayerEntries = (images: BackupImages): Map<string, { stack: string; id: string }> =>
  new Map(
    images.flatMap(({ name, config }) =>
      (parseLayerIds(config) ?? []).map(
        (id) =>
          [
            `layers/${getImageStack(name) || '_'}/${id.replace('sha256:', '')}.tar.gz`,
            { stack: getImageStack(name), id },
          ] as const,
      ),
    ),
  );

/** Returns the images that the services do not pull from a registry (`--pull never`). */
export const listUnpulledImages = (services: readonly Service[]): string[] => [
  ...new Set(services.flatMap(({ spec }) => getUnpulledImages(spec)).map(withTag)),
];

/**
 * Fetches the services' images that come from no registry into the cache, and returns their configurations. An image
 * that this manager cannot read causes only a warning, since unlike data, it can be built again.
 */
export async function collectImages(
  { options: { cache, nodeId }, signal }: StackOperationRun,
  services: readonly Service[],
  progress: BackupImageProgress,
): Promise<{ images: BackupImages; warnings: string[] }> {
  const images: BackupImages = [];
  const warnings: string[] = [];
  for (const name of listUnpulledImages(services)) {
    let reason = "the leader's engine does not have it for a single platform";
    if (cache.listComplete(name).length === 0)
      await cache.layerSupply
        .withNode(nodeId, signal, (localEngine) =>
          cache.fetchFromManager(localEngine, name, signal, progress.beginStep(`reading the image ${name}`)),
        )
        .catch((error: unknown) => (reason = getErrorMessage(error)));
    images.push(...cache.listComplete(name).map(({ config }) => ({ name, config })));
    if (cache.listComplete(name).length === 0) warnings.push(`the set lacks the image ${name}: ${reason}`);
  }
  return { images, warnings };
}

/** Adds the filesets and layers to the tar file. Throws FILESET_MISSING, LAYER_MISSING. */
export async function packArtifacts(
  { options: { cache, filesets } }: StackOperationRun,
  manifest: SetManifest,
  add: AddFile,
  progress: BackupImageProgress,
): Promise<void> {
  const { layers } = cache.layerSupply.options;
  for (const [name, fileset] of mapFilesetEntries(manifest.services)) {
    await filesets.fetch(fileset);
    await add({ name, ...(await filesets.disk.openPacked(fileset)) });
  }
  const neededLayers = [...mapLayerEntries(manifest.images)];
  if (neededLayers.length === 0) return;
  const total = neededLayers.reduce((sum, [, { stack, id }]) => sum + (layers.find(stack, id)?.size ?? 0), 0);
  const onBytes = progress.beginStep('storing the images', total);
  for (const [name, { stack, id }] of neededLayers) {
    const layer = layers.find(stack, id);
    if (!layer) throw swarmError('LAYER_MISSING', { layer: id });
    await add({ name, size: layer.size, content: countBytes(layers.read(layer), onBytes) });
  }
}

/**
 * Stores the filesets and layers of the tar file on this manager. Only the manifest is authenticated, so a file is
 * stored only if it has the digest that the manifest names.
 */
export async function unpackArtifacts(
  operation: StackOperationRun,
  manifest: SetManifest,
  entries: AsyncIterable<TarEntry>,
): Promise<void> {
  const { cache, filesets } = operation.options;
  const { layers } = cache.layerSupply.options;
  const [expectedFilesets, expectedLayers] = [mapFilesetEntries(manifest.services), mapLayerEntries(manifest.images)];
  for await (const { name, content } of entries) {
    const [fileset, layer] = [expectedFilesets.get(name), expectedLayers.get(name)];
    if (fileset) await filesets.disk.save(fileset, content);
    else if (layer && !layers.has(layer.stack, layer.id))
      await layers.add(layer.stack, content, (id) => id === layer.id);
  }
  const allFilesets = [...expectedFilesets.values()];
  if (!allFilesets.every((fileset) => filesets.disk.has(fileset)))
    throw swarmError('FILESET_MISSING', { stack: operation.stack });
  await filesets.replicate(allFilesets);
}

/**
 * Returns the images that a restore must not overwrite: those that current services use, and that a user has pushed to
 * the cluster. Such a name may by now refer to a newer image. The name of an image that a deploy has built always
 * refers to the same content.
 */
export const listImagesToKeep = (view: StoreView, images: BackupImages): string[] =>
  listUnpulledImages([...view.services.values()]).filter(
    (name) => parseBuiltImageStack(name) === undefined && images.some((image) => image.name === name),
  );

/**
 * Loads the images on the managers and on the given nodes. The image distributor copies them to other nodes later.
 * Returns warnings.
 */
export async function loadImages(
  { options: { cache }, view, signal }: StackOperationRun,
  images: BackupImages,
  nodeIds: readonly string[],
): Promise<string[]> {
  const nodes = [...view.nodes.values()].filter(
    (node) => node.status.state === 'ready' && (isTrustedManager(node) || nodeIds.includes(node.id)),
  );
  const imagesToKeep = listImagesToKeep(view, images);
  const warnings: string[] = [];
  for (const name of new Set(images.map((image) => image.name))) {
    const configs = images.filter((image) => image.name === name).map(({ config }) => config);
    if (imagesToKeep.includes(name)) {
      if (cache.listComplete(name).some(({ config }) => !configs.includes(config)))
        warnings.push(`the image ${name} has changed since the backup, and stays as it is now`);
      continue;
    }
    for (const config of configs) cache.layerSupply.assemble([{ name }], config, { isTrusted: true });
    /** One build for each platform of the image. */
    const builds = cache.listComplete(name).map(({ build }) => build);
    await mapConcurrently(nodes, limits.image_copies_max, async ({ id, description }) => {
      const build = choosePlatformImage(builds, getHostPlatform(description))?.build;
      if (build) await cache.layerSupply.load(id, cache.get(name, build), signal);
    });
  }
  return warnings;
}
