/**
 * The build step of `stack deploy --build` and `stack plan --build`, which runs before the deploy's changes are
 * computed: builds the services' images on this machine, and sends them to the nodes.
 */
import type { BuildLimits } from '../../model/follow/build-calls.js';
import { formatBuiltRepository } from '../../model/image/built.js';
import { findDeployedImage, type NamedBuild, type ServiceBuild } from '../../stackfiles/builds.js';
import type { App } from '../app.js';
import { fetchStackServices } from '../commands/stack/load.js';
import { listNodes } from '../containers/node-engines.js';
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
  limits?: BuildLimits | undefined;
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
  builds: readonly ServiceBuild[],
  { dryRun = false, quiet = false, limits }: Options,
): Promise<NamedBuild[]> {
  const { io } = app;
  const [nodes, builder] = await Promise.all([listNodes(app), ImageBuilder.detect(io, { quiet, limits })]);
  for (const build of builds) builder.checkBuild(build);
  const requests = builds.map((build) => ({ build, platforms: selectPlatforms(build, nodes) }));
  const report = (line: string): void => void (quiet || io.err(`${line}\n`));
  return withExportTools(io.env, async (tools) => {
    const engine = createLocalEngineClient(io);
    const images = await buildImages({ ...tools, builder, engine, io, report }, stack, requests);
    if (dryRun) return images;
    const readyNodes = (await listNodes(app)).filter(({ status }) => status.state === 'ready');
    await sendImages(new ImageSender(app, { quiet }), io, images, readyNodes);
    return images;
  });
}
