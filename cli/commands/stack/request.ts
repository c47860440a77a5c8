import { withBuiltImages, type NamedBuild } from '../../../stackfiles/builds.js';
import { checkPlan } from '../../../stackfiles/deploy/deploy.js';
import type { DeployOptions } from '../../../stackfiles/deploy/hand-over.js';
import { makePlan, type Credentials, type DeployRequest } from '../../../stackfiles/deploy/make-plan.js';
import { previewSettings } from '../../../stackfiles/deploy/variables.js';
import type { LoadInput } from '../../../stackfiles/load.js';
import { resolveProjectFiles } from '../../../stackfiles/project-files/resolve.js';
import type { App, Io } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { projectReader } from '../../project/reader.js';
import { registryAuth } from '../../registry-auth.js';
import { loadToDeploy } from './load.js';
import type { PlanOptions } from './options.js';
import { checkSettingsUsed, fitSettings, parseSetEnv } from './set-env.js';
import { loadWithTarget } from './target.js';

/**
 * Reads the stack files, and returns the deploy that the command line requests. `operand` is the name of the stack.
 * With --build, also builds the images, and sends them to the nodes unless `dryRun` is set. That may take long, so it
 * happens before the plan is computed.
 */
export async function readRequest(
  app: App,
  operand: string | undefined,
  options: PlanOptions & DeployOptions & { dryRun?: boolean; quiet?: boolean },
): Promise<DeployRequest & { workingDir: string }> {
  const { io } = app;
  const isRemote = !app.endpoint.isLocal;
  const context = contextOf(app);
  let settings = parseSetEnv(options.setEnv ?? [], io.env);
  const previewStored = async (name: string, input: LoadInput) => {
    settings = await fitSettings(app, name, input, settings);
    return previewSettings(context, name, settings);
  };
  const { stack, project, builds, localValues, workingDir, sources, warnings } = await loadWithTarget(
    app,
    options,
    (io) =>
      loadToDeploy(io, operand, {
        ...options,
        isRemote,
        storedOf: previewStored,
        settings: Object.fromEntries(settings.map(({ name, value }) => [name, value])),
      }),
  );
  checkSettingsUsed(settings, project);
  const { convertFolders, editable } = options;
  const reader = projectReader(io, workingDir);
  const files = await resolveProjectFiles(context, { stack, project, isRemote, reader, convertFolders, editable });
  const credentials = credentialsOf(io, options);
  const requestWith = (images: readonly NamedBuild[]): DeployRequest & { workingDir: string } => ({
    stack,
    workingDir,
    wanted: files.convert(withBuiltImages(project, images, stack)),
    files,
    settings,
    localValues,
    sources,
    warnings,
    prune: options.prune === true,
    // A rollback cannot undo the conversion of folders to volumes, so a conversion must not pick up a new image as a
    // side effect.
    resolveImage: options.resolveImage ?? (convertFolders ? 'changed' : 'always'),
    isDryRun: options.dryRun === true,
    credentials,
  });
  if (builds.length === 0) return requestWith([]);
  const { buildStack, presentImages } = await import('../../build/build-stack.js');
  // A build may take minutes, so fail early: the managers first validate a plan with the images that are known without
  // building. Consent to older data is asked later, for the real plan.
  const unbuilt = { ...requestWith(await presentImages(app, stack, builds)), resolveImage: 'never' } as const;
  await checkPlan(context, await makePlan(context, unbuilt, () => undefined), { ...options, acceptOlderData: true });
  return requestWith(await buildStack(app, stack, builds, options));
}

/** Caches the credentials of each image, because a credential helper may prompt the user. */
export function credentialsOf(io: Io, { withRegistryAuth }: Pick<PlanOptions, 'withRegistryAuth'>): Credentials {
  if (!withRegistryAuth) return () => Promise.resolve('');
  const known = new Map<string, Promise<string>>();
  return (image) => {
    const asked = known.get(image) ?? registryAuth(io, image);
    known.set(image, asked);
    return asked;
  };
}
