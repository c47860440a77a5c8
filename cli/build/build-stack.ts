/**
 * The build step of `stack deploy --build` and `stack plan --build`, which runs before the deploy's changes are
 * computed: builds the services' images on this machine, and sends them to the nodes.
 */
import type { RegistryAuthLookup } from '../../client/stack/make-plan.js';
import { must } from '../../lib/assert.js';
import type { BuildLimits } from '../../model/follow/build-calls.js';
import { formatBuiltRepository } from '../../model/image/built.js';
import type { BuiltImageRecord } from '../../proto/gen/swarm/v1/BuiltImageRecord.js';
import {
  findDeployedImage,
  listSealedSecretNames,
  type NamedBuild,
  type ServiceBuild,
} from '../../stackfiles/builds.js';
import type { App } from '../app.js';
import { fetchStackServices } from '../commands/stack/load.js';
import { listNodes } from '../containers/node-engines.js';
import { identifyBaseImages, pullBaseImages } from './base-images.js';
import { listWithDependencies, type LinkedBuild } from './build-graph.js';
import { buildImages } from './build-image.js';
import { ImageBuilder } from './builder.js';
import { withExportTools } from './exported-image.js';
import { createLocalEngineClient } from './local-engine.js';
import { selectPlatforms } from './platforms.js';
import { sendImages } from './send-images.js';
import { ImageSender } from './sender.js';

interface Options {
  /** Builds the images, but sends none to the cluster. */
  dryRun?: boolean;
  quiet?: boolean;
  /** First renews the engine's copies of all base images. */
  pull?: boolean;
  limits?: BuildLimits | undefined;
  /** The variables that the deploy stores, which the cluster does not have yet. */
  settings: readonly { name: string; value: string }[];
  credentials: RegistryAuthLookup;
}

/**
 * Returns each build with the name of the image that its service currently runs, or a placeholder if the image was
 * never built.
 */
export async function listCurrentImages(
  app: App,
  stack: string,
  builds: readonly ServiceBuild[],
): Promise<NamedBuild[]> {
  const specs = (await fetchStackServices(app, stack)).map(({ spec }) => spec);
  return builds.map((build) => ({
    build,
    name: findDeployedImage(stack, build, specs) ?? `${formatBuiltRepository(stack, build.service)}:unbuilt`,
  }));
}

/** Builds all images before sending any, so that a failed build leaves the cluster unchanged. */
export async function buildStack(
  app: App,
  stack: string,
  builds: readonly LinkedBuild[],
  { dryRun = false, quiet = false, pull = false, limits, settings, credentials }: Options,
): Promise<{ images: NamedBuild[]; records: BuiltImageRecord[] }> {
  const { io } = app;
  const all = listWithDependencies(builds);
  const sealedValues = await fetchSealedValues(app, stack, all, settings);
  const [nodes, builder] = await Promise.all([
    listNodes(app),
    ImageBuilder.detect(io, { quiet, limits, sealedValues }),
  ]);
  for (const { build } of all) builder.checkBuild(build);
  const toPull = all.filter(({ build, dependencies }) => pull || (build.pull && dependencies.size > 0));
  await pullBaseImages(app, builder, toPull);
  const requests = builds.map((linked) => ({ linked, platforms: selectPlatforms(linked.build, nodes) }));
  const report = (line: string): void => void (quiet || io.err(`${line}\n`));
  return withExportTools(io.env, async (tools) => {
    const engine = createLocalEngineClient(io);
    const images = await buildImages({ ...tools, builder, engine, io, report }, stack, requests);
    if (dryRun) return { images, records: [] };
    const named = images.map(({ name }, index) => ({ name, linked: must(builds[index], 'the build of an image') }));
    const readyNodes = (await listNodes(app)).filter(({ status }) => status.state === 'ready');
    const [records] = await Promise.all([
      identifyBaseImages(app, { stack, credentials }, named),
      sendImages(new ImageSender(app, { quiet }), io, images, readyNodes),
    ]);
    return { images, records };
  });
}

/** Asks only for the variables that the builds have as secrets. */
async function fetchSealedValues(
  { cluster }: App,
  stack: string,
  builds: readonly LinkedBuild[],
  settings: Options['settings'],
): Promise<Map<string, string>> {
  const needed = new Set(builds.flatMap(({ build }) => listSealedSecretNames(build)));
  const unstored = new Map(settings.flatMap(({ name, value }) => (needed.has(name) ? [[name, value] as const] : [])));
  const names = [...needed.difference(unstored)];
  const { values } = names.length > 0 ? await cluster.getBuildSecrets({ stack, names }) : { values: {} };
  return new Map([...Object.entries<string>(values), ...unstored]);
}
