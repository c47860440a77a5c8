import type { BuildLimits } from '../../../model/follow/build-calls.js';
import { findDeploySources, NO_FINDINGS } from '../../../model/revision/sources.js';
import { QUESTION_CODES } from '../../../lib/errors/questions.js';
import { withBuiltImages, type NamedBuild, type ServiceBuild } from '../../../stackfiles/builds.js';
import { fetchStackHistory } from '../../../client/history.js';
import { checkPlan } from '../../../client/stack/deploy.js';
import { fetchEnvFileDialect } from '../../../client/stack/env-file-dialect.js';
import type { DeployOptions } from '../../../client/stack/submit-revision.js';
import { planDeploy, type RegistryAuthLookup, type DeployRequest } from '../../../client/stack/make-plan.js';
import { previewVariableChanges } from '../../../client/stack/variables.js';
import type { LoadInput } from '../../../stackfiles/load.js';
import type { ProjectReader } from '../../../stackfiles/project-files/reader.js';
import { resolveProjectFiles } from '../../../stackfiles/project-files/resolve.js';
import { listVariableMentions } from '../../../stackfiles/variables/uses.js';
import type { App, Io } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { createProjectReader } from '../../project/reader.js';
import { findRegistryAuth } from '../../registry-auth.js';
import { loadToDeploy } from './load.js';
import type { StackPlanFlags } from './options.js';
import { checkSettingsUsed, resolveSetEnvVisibility, parseSetEnv } from './set-env.js';
import { loadWithTarget } from './target.js';

/** A checkout that exists only for one deploy, and outside of which that deploy must read nothing. */
export interface ConfinedCheckout {
  folder: string;
  /** Replaces the command's access to files and variables. */
  io: Io;
  confineReader(reader: ProjectReader, projectFolder: string): ProjectReader;
  /** Throws if the build would reach outside. */
  checkBuild(build: ServiceBuild): void;
  buildLimits: BuildLimits;
  pullsImages: boolean;
}

/**
 * Reads the stack files, and returns the deploy that the command line requests. `operand` is the name of the stack.
 * With --build, also builds the images, and sends them to the nodes unless `dryRun` is set. That may take long, so it
 * happens before the plan is computed. In the result, `localValues` are the variables of this machine's shell and env
 * files, which are later compared with those that the cluster stores.
 */
export async function buildDeployRequest(
  app: App,
  operand: string | undefined,
  options: StackPlanFlags & DeployOptions & { dryRun?: boolean; quiet?: boolean; heldWarnings?: string[] },
  checkout?: ConfinedCheckout,
): Promise<DeployRequest & { workingDir: string }> {
  const { io } = checkout ?? app;
  const isRemote = !app.endpoint.isLocal || checkout !== undefined;
  const context = createClusterContext(app);
  /**
   * The variables of --set-env, which the cluster stores together with this deploy. Other functions call them
   * `settings`.
   */
  let variableChanges = parseSetEnv(options.setEnv ?? [], io.env);
  /**
   * Returns the variables that the cluster stores for the stack, as they will be once `variableChanges` are applied. It
   * also decides for each change whether the value is stored as a secret.
   */
  const previewStoredVariables = async (name: string, input: LoadInput) => {
    variableChanges = await resolveSetEnvVisibility(app, name, input, variableChanges);
    return previewVariableChanges(context, name, variableChanges);
  };
  const fetchDeployedFiles = async (name: string): Promise<string[]> =>
    findDeploySources((await fetchStackHistory(context, name, { withServices: false })).revisions)?.files ?? [];
  const { stack, project, builds, inactiveBuilds, localValues, workingDir, sources, warnings, captureFiles } =
    await loadWithTarget(app, { ...options, io, isRemote, hidesCluster: checkout !== undefined }, (io) =>
      loadToDeploy(io, operand, {
        ...options,
        isRemote,
        fetchDeployedFiles: app.endpoint.isLocal || checkout ? undefined : fetchDeployedFiles,
        lookup: {
          fetchEnvFileDialect: (name) => fetchEnvFileDialect(context, name),
          fetchStoredVariables: previewStoredVariables,
        },
        settings: Object.fromEntries(variableChanges.map(({ name, value }) => [name, value])),
      }),
    );
  checkSettingsUsed(variableChanges, project);
  const linkedBuilds =
    builds.length > 0
      ? (await import('../../build/build-graph.js')).linkBuilds({ builds, inactiveBuilds }, (build) =>
          checkout?.checkBuild(build),
        )
      : [];
  const { convertFolders, editable } = options;
  const projectFileReader = createProjectReader(io, workingDir);
  /**
   * The local files and folders that the services mount, which the deploy uploads. `project` is the parsed stack files
   * (a Compose project), and `convert` turns it into the desired specifications of the stack's objects.
   */
  const mountedFiles = await resolveProjectFiles(context, {
    stack,
    project,
    isRemote,
    reader: checkout?.confineReader(projectFileReader, workingDir) ?? projectFileReader,
    temporaryFolder: checkout?.folder,
    convertFolders,
    editable,
  });
  const credentials = createCredentialsLookup(app.io, options);
  const createRequest = (images: readonly NamedBuild[]): DeployRequest & { workingDir: string } => ({
    stack,
    workingDir,
    wanted: mountedFiles.convert(withBuiltImages(project, images, stack)),
    files: mountedFiles,
    settings: variableChanges,
    localValues,
    sources,
    mentions: listVariableMentions(project.source),
    stackFiles: captureFiles(),
    warnings,
    prune: options.prune === true,
    // A rollback cannot undo the conversion of host folders to volumes (--convert-folders), so a conversion must not
    // pick up a new image as a side effect.
    resolveImage: options.resolveImage ?? (convertFolders ? 'changed' : 'always'),
    isDryRun: options.dryRun === true,
    credentials,
  });
  if (builds.length === 0) return createRequest([]);
  const { buildStack, listCurrentImages } = await import('../../build/build-stack.js');
  // A build may take minutes, so fail early: the managers first validate a plan with the images that are known without
  // building. The user gets the questions later, for the real plan.
  const requestBeforeBuild = {
    ...createRequest(await listCurrentImages(app, stack, builds)),
    resolveImage: 'never',
  } as const;
  await checkPlan(context, await planDeploy(context, requestBeforeBuild, () => undefined), {
    ...options,
    accept: QUESTION_CODES,
  });
  const { findBuildVariables } = await import('../../build/env-files.js');
  const findings = {
    ...(sources.findings ?? NO_FINDINGS),
    build_variables: await findBuildVariables(context, io, { stack, project, linked: linkedBuilds }),
  };
  const buildOptions = {
    ...options,
    ...(checkout?.pullsImages && { pull: true }),
    limits: checkout?.buildLimits,
    settings: variableChanges,
    credentials,
  };
  const { images, records } = await buildStack(app, stack, linkedBuilds, buildOptions);
  return { ...createRequest(images), sources: { ...sources, findings, built_images: records } };
}

/** Caches the credentials of each image, because a credential helper may prompt the user. */
export function createCredentialsLookup(
  io: Io,
  { withRegistryAuth }: Pick<StackPlanFlags, 'withRegistryAuth'>,
): RegistryAuthLookup {
  if (!withRegistryAuth) return () => Promise.resolve('');
  const cache = new Map<string, Promise<string>>();
  return (image) => cache.getOrInsertComputed(image, () => findRegistryAuth(io, image));
}
