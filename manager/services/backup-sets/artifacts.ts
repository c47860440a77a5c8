/**
 * Copies the artifacts of a backup set (the backup of a whole stack) between the set's tar file and this manager's
 * disk. Artifacts are filesets (the project files that a deploy has uploaded), and the layers of images that come from
 * no registry.
 */
import type { TarEntry } from '../../../engine/archives/tar-entries.js';
import type { AddFile } from '../../../engine/archives/write-tar.js';
import { buildFor, hostOf } from '../../../engine/images/answers.js';
import { layersIn } from '../../../engine/images/content-digest.js';
import { countBytes } from '../../../lib/count-bytes.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { builtStackOf } from '../../../model/image/built.js';
import { withTag } from '../../../model/image/reference.js';
import { filesetsOf } from '../../../model/project/mounts.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import type { Service, SetManifest } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';
import { isTrusted, unpulledImage } from '../images/decide.js';
import { stackOf } from '../images/supply.js';
import type { ImageProgress } from './image-progress.js';
import type { StackRun } from './stack-run.js';

type Images = SetManifest['images'];

/** Returns the services' filesets, keyed by their paths in the tar file. */
const filesetsIn = (services: readonly Service[]): Map<string, FilesetRef> =>
  new Map(
    services
      .flatMap(({ spec }) => filesetsOf(spec.labels, spec.task_template))
      .map((one) => [`project/${one.digest}`, one]),
  );

/** Returns the images' layers, keyed by their paths in the tar file. */
const layersOf = (images: Images): Map<string, { stack: string; id: string }> =>
  new Map(
    images.flatMap(({ name, config }) =>
      (layersIn(config) ?? []).map(
        (id) =>
          [`layers/${stackOf(name) || '_'}/${id.replace('sha256:', '')}.tar.gz`, { stack: stackOf(name), id }] as const,
      ),
    ),
  );

/** Returns the images that the services do not pull from a registry (`--pull never`). */
export const unpulledImagesOf = (services: readonly Service[]): string[] => [
  ...new Set(services.flatMap(({ spec }) => unpulledImage(spec)).map(withTag)),
];

/** Unlike data, an image can be built again. So an image that this manager cannot read causes only a warning. */
export async function findImages(
  { options: { cache, nodeId }, signal }: StackRun,
  services: readonly Service[],
  progress: ImageProgress,
): Promise<{ images: Images; warnings: string[] }> {
  const images: Images = [];
  const warnings: string[] = [];
  for (const name of unpulledImagesOf(services)) {
    let why = "the leader's engine does not have it for a single platform";
    if (cache.complete(name).length === 0)
      await cache.supply
        .on(nodeId, signal, (own) =>
          cache.fromManager(own, name, signal, progress.beginStep(`reading the image ${name}`)),
        )
        .catch((error: unknown) => (why = messageOf(error)));
    images.push(...cache.complete(name).map(({ config }) => ({ name, config })));
    if (cache.complete(name).length === 0) warnings.push(`the set lacks the image ${name}: ${why}`);
  }
  return { images, warnings };
}

/** Throws FILESET_MISSING, LAYER_MISSING. */
export async function packArtifacts(
  { options: { cache, filesets } }: StackRun,
  manifest: SetManifest,
  add: AddFile,
  progress: ImageProgress,
): Promise<void> {
  const { layers } = cache.supply.options;
  for (const [name, fileset] of filesetsIn(manifest.services)) {
    await filesets.fetch(fileset);
    await add({ name, ...(await filesets.disk.packed(fileset)) });
  }
  const wanted = [...layersOf(manifest.images)];
  if (wanted.length === 0) return;
  const total = wanted.reduce((sum, [, { stack, id }]) => sum + (layers.find(stack, id)?.size ?? 0), 0);
  const onBytes = progress.beginStep('storing the images', total);
  for (const [name, { stack, id }] of wanted) {
    const layer = layers.find(stack, id);
    if (!layer) throw swarmError('LAYER_MISSING', { layer: id });
    await add({ name, size: layer.size, content: countBytes(layers.read(layer), onBytes) });
  }
}

/** Only the manifest is authenticated. So a file is stored only if it has the digest that the manifest names. */
export async function unpackArtifacts(
  run: StackRun,
  manifest: SetManifest,
  entries: AsyncIterable<TarEntry>,
): Promise<void> {
  const { cache, filesets } = run.options;
  const { layers } = cache.supply.options;
  const [wantedFilesets, wantedLayers] = [filesetsIn(manifest.services), layersOf(manifest.images)];
  for await (const { name, content } of entries) {
    const [fileset, layer] = [wantedFilesets.get(name), wantedLayers.get(name)];
    if (fileset) await filesets.disk.save(fileset, content);
    else if (layer && !layers.has(layer.stack, layer.id))
      await layers.add(layer.stack, content, (id) => id === layer.id);
  }
  const all = [...wantedFilesets.values()];
  if (!all.every((fileset) => filesets.disk.has(fileset))) throw swarmError('FILESET_MISSING', { stack: run.stack });
  await filesets.replicate(all);
}

/**
 * Returns the images that a restore must not overwrite. Unlike the name of a built image, the name of a pushed image
 * may by now refer to a newer image that services run.
 */
export const imagesThatStay = (view: StoreView, images: Images): string[] =>
  unpulledImagesOf([...view.services.values()]).filter(
    (name) => builtStackOf(name) === undefined && images.some((image) => image.name === name),
  );

/**
 * Loads the images on the managers and on the given nodes. The image distributor copies them to other nodes later.
 * Returns warnings.
 */
export async function loadImages(
  { options: { cache }, view, signal }: StackRun,
  images: Images,
  nodeIds: readonly string[],
): Promise<string[]> {
  const nodes = [...view.nodes.values()].filter(
    (node) => node.status.state === 'ready' && (isTrusted(node) || nodeIds.includes(node.id)),
  );
  const kept = imagesThatStay(view, images);
  const warnings: string[] = [];
  for (const name of new Set(images.map((image) => image.name))) {
    const configs = images.filter((image) => image.name === name).map(({ config }) => config);
    if (kept.includes(name)) {
      if (cache.complete(name).some(({ config }) => !configs.includes(config)))
        warnings.push(`the image ${name} has changed since the backup, and stays as it is now`);
      continue;
    }
    for (const config of configs) cache.supply.assemble([{ name }], config, { isTrusted: true });
    const builds = cache.complete(name).map(({ build }) => build);
    await mapConcurrently(nodes, limits.image_copies_max, async ({ id, description }) => {
      const build = buildFor(builds, hostOf(description))?.build;
      if (build) await cache.supply.load(id, cache.get(name, build), signal);
    });
  }
  return warnings;
}
