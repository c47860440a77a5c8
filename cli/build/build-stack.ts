/** The build step of `stack deploy --build` and `stack plan --build`, which runs before the plan is computed. */
import { builtRepository, isBuiltFor } from '../../model/image/built.js';
import { STACK_IMAGE_LABEL } from '../../model/labels.js';
import type { NamedBuild, ServiceBuild } from '../../stackfiles/builds.js';
import type { App } from '../app.js';
import { stackServices } from '../commands/stack/load.js';
import { listNodes } from '../containers/node-engines.js';
import { buildImages } from './build-image.js';
import { Builder } from './builder.js';
import { withExportTools } from './exported-image.js';
import { localEngine } from './local-engine.js';
import { platformsFor } from './platforms.js';
import { sendImages } from './send-images.js';
import { Sender } from './sender.js';

interface Options {
  /** Builds the images, but sends none to the cluster. */
  dryRun?: boolean;
  quiet?: boolean;
}

/** Returns the name of each service's current image, or a placeholder if the image was never built. */
export async function presentImages(app: App, stack: string, builds: readonly ServiceBuild[]): Promise<NamedBuild[]> {
  const services = await stackServices(app, stack);
  return builds.map((build) => {
    const repository = builtRepository(stack, build.service);
    const names = services.map(({ spec }) => spec.labels[STACK_IMAGE_LABEL] ?? '');
    const present = names.find((name) => isBuiltFor(stack, name) && name.startsWith(`${repository}:`));
    return { build, name: present ?? `${repository}:unbuilt` };
  });
}

/** Builds all images before sending any, so that a failed build leaves the cluster unchanged. */
export async function buildStack(
  app: App,
  stack: string,
  builds: readonly ServiceBuild[],
  { dryRun = false, quiet = false }: Options,
): Promise<NamedBuild[]> {
  const { io } = app;
  const [nodes, builder] = await Promise.all([listNodes(app), Builder.find(io, { quiet })]);
  const wanted = builds.map((build) => ({ build, platforms: platformsFor(build, nodes) }));
  const say = (line: string): void => void (quiet || io.err(`${line}\n`));
  return withExportTools(io.env, async (tools) => {
    const engine = localEngine(io);
    const images = await buildImages({ ...tools, builder, engine, io, say }, stack, wanted);
    if (dryRun) return images;
    const ready = (await listNodes(app)).filter(({ status }) => status.state === 'ready');
    await sendImages(new Sender(app, { quiet }), io, images, ready);
    return images;
  });
}
