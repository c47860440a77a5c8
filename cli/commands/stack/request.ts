import { withBuiltImages } from '../../../stackfiles/builds.js';
import { convert } from '../../../stackfiles/convert/convert.js';
import type { Credentials, DeployRequest } from '../../../stackfiles/deploy/make-plan.js';
import type { App, Io } from '../../app.js';
import { registryAuth } from '../../registry-auth.js';
import { loadToDeploy } from './load.js';
import type { PlanOptions } from './options.js';

/**
 * Reads the stack files, and returns what the command line requests. `operand`: the name of the stack. With --build, it
 * builds the images, and sends them to the nodes unless `dryRun` is set. That may take long, so it comes before the plan.
 */
export async function readRequest(
  app: App,
  operand: string | undefined,
  options: PlanOptions & { dryRun?: boolean; quiet?: boolean },
): Promise<DeployRequest & { workingDir: string }> {
  const { io } = app;
  const { stack, project, builds, workingDir } = await loadToDeploy(io, operand, {
    ...options,
    isRemote: !app.endpoint.isLocal,
  });
  const images =
    builds.length > 0 ? await (await import('../../build/build-stack.js')).buildStack(app, stack, builds, options) : [];
  return {
    stack,
    workingDir,
    wanted: convert(withBuiltImages(project, images), stack),
    prune: options.prune === true,
    resolveImage: options.resolveImage ?? 'always',
    credentials: credentialsOf(io, options),
  };
}

/** Looks up the credentials of each image once, because a credential helper may prompt the user. */
export function credentialsOf(io: Io, { withRegistryAuth }: Pick<PlanOptions, 'withRegistryAuth'>): Credentials {
  if (!withRegistryAuth) return () => Promise.resolve('');
  const known = new Map<string, Promise<string>>();
  return (image) => {
    const asked = known.get(image) ?? registryAuth(io, image);
    known.set(image, asked);
    return asked;
  };
}
