/** The part of `stack deploy --build` and `stack plan --build` that comes before the plan. */
import type { Node } from '../../proto/types.js';
import type { NamedBuild, ServiceBuild } from '../../stackfiles/builds.js';
import type { App } from '../app.js';
import { listNodes } from '../containers/node-engines.js';
import { NodeImages } from '../containers/node-images.js';
import { buildImage, type BuiltImage } from './build-image.js';
import { Builder } from './builder.js';
import { localEngine } from './local-engine.js';
import { meetsConstraints, platformsFor } from './platforms.js';
import { sendImage } from './send-image.js';
import { spotOf } from '../containers/node-engines.js';
import { EngineFailure } from '../../engine/client.js';
import { builtRepository } from '../../model/image/built.js';

interface Options {
  /** Sends nothing. */
  dryRun?: boolean;
  quiet?: boolean;
}

/** Builds all images before it sends the first, so that a build that fails leaves the cluster as it is. */
export async function buildStack(
  app: App,
  stack: string,
  builds: readonly ServiceBuild[],
  { dryRun = false, quiet = false }: Options,
): Promise<NamedBuild[]> {
  const { io } = app;
  const nodes = await listNodes(app);
  const nodeImages = new NodeImages(app, { quiet });
  await checkAllowed(nodeImages, nodes, stack);
  const tools = { builder: await Builder.find(io, { quiet }), engine: localEngine(io), random: io.random };
  const images: BuiltImage[] = [];
  for (const build of builds) {
    const platforms = platformsFor(build, nodes);
    if (!quiet) io.err(`Building ${build.service} for ${platforms.join(', ')}\n`);
    images.push(await buildImage(tools, { stack, build, platforms }));
  }
  if (dryRun) return images;
  const sending = { engine: tools.engine, nodeImages, io };
  const ready = (await listNodes(app)).filter(({ status }) => status.state === 'ready');
  for (const image of images) {
    const others = ready.filter((node) => !needs(node, image.build));
    await sendImage(
      sending,
      image,
      ready.filter((node) => needs(node, image.build)),
      others,
    );
  }
  return images;
}

/** A role that may not send the stack's images is refused before the builds, which may take minutes. */
async function checkAllowed(nodeImages: NodeImages, nodes: readonly Node[], stack: string): Promise<void> {
  const leader = nodes.find(({ manager_status: status }) => status?.leader);
  if (!leader) return;
  await nodeImages.inspect(spotOf(leader), `${builtRepository(stack, 'any')}:any`).catch((error: unknown) => {
    if (error instanceof EngineFailure && error.statusCode === 403) throw error; // sending deals with a node that fails
  });
}

/** Managers get every image, because they supply the nodes that need it later. */
function needs(node: Node, build: ServiceBuild): boolean {
  const mayRunIt = node.spec.availability !== 'drain' && meetsConstraints(build, node);
  return node.spec.role === 'manager' || mayRunIt;
}
