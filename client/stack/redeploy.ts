/**
 * Prepares a deploy of stack files that the managers have stored, without the checkout that they came from. All that
 * only the checkout had stays as it is deployed: the project files, the built images, and the contents of secrets.
 */
import { swarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { DEFINITIONS_LEVEL } from '../../model/features/table.js';
import { STACK_LABEL } from '../../model/labels.js';
import { listRouteSecrets } from '../../model/route/secrets.js';
import { isSameMessage, makeServiceSpec } from '../../proto/objects.js';
import type { Config, Secret, ServiceSpec, StackDefinition } from '../../proto/types.js';
import { findDeployedImage, withBuiltImages, type NamedBuild, type ServiceBuild } from '../../stackfiles/builds.js';
import { getBaseName, getObjectVersion } from '../../stackfiles/plan/objects.js';
import { listDeployedMounts } from '../../stackfiles/project-files/layout.js';
import type { ProjectReader } from '../../stackfiles/project-files/reader.js';
import { resolveProjectFiles } from '../../stackfiles/project-files/resolve.js';
import type { Project } from '../../stackfiles/project.js';
import type { StackObject, StackSpecs } from '../../stackfiles/stack-specs.js';
import type { DeployContext } from '../context.js';
import { fetchClusterObjects, type DeployRequest } from './make-plan.js';

/** Returns undefined if the files of the stack's present version are not stored. */
export async function fetchStackDefinition(
  { cluster, call }: ClusterAccess<'getCluster' | 'getStackDefinition'>,
  stack: string,
): Promise<StackDefinition | undefined> {
  if ((await cluster.getCluster({}, call)).feature_level < DEFINITIONS_LEVEL) return undefined;
  return ((await cluster.getStackDefinition({ stack }, call)).definition as StackDefinition | null) ?? undefined;
}

export interface RedeployInput {
  stack: string;
  project: Project;
  builds: readonly ServiceBuild[];
  /** As in the deploy that has stored the files. */
  isRemote: boolean;
}

/** An ignored path keeps the files of its last deploy. */
const ABSENT_CHECKOUT: ProjectReader = { exists: () => false, isFile: () => undefined, list: () => 'ignored' };

/** Throws CHECKOUT_NEEDED, and the errors of `resolveProjectFiles`. */
export async function prepareRedeploy(
  context: DeployContext & Parameters<typeof resolveProjectFiles>[0],
  { stack, project, builds, isRemote }: RedeployInput,
): Promise<Pick<DeployRequest, 'wanted' | 'files' | 'warnings' | 'resolveImage'>> {
  const [{ services, secrets, configs }, files] = await Promise.all([
    fetchClusterObjects(context),
    resolveProjectFiles(context, { stack, project, isRemote, reader: ABSENT_CHECKOUT }),
  ]);
  const deployed = services.map(({ spec }) => spec).filter(({ labels }) => labels[STACK_LABEL] === stack);
  const specs = files.convert(withBuiltImages(project, listBuiltImages(stack, builds, deployed), stack));
  const wanted: StackSpecs = {
    ...specs,
    secrets: specs.secrets.map((secret) => withDeployedContent(secret, stack, secrets, deployed)),
    configs: specs.configs.map((config) => withDeployedContent(config, stack, configs, deployed)),
    deployedStartFirst: deployed.flatMap(({ name, update_config }) =>
      update_config?.order === 'start_first' ? name : [],
    ),
  };
  return { wanted, files, warnings: checkProjectMounts(stack, wanted, deployed), resolveImage: 'changed' };
}

function listBuiltImages(
  stack: string,
  builds: readonly ServiceBuild[],
  deployed: readonly ServiceSpec[],
): NamedBuild[] {
  return builds.map((build) => {
    const name = findDeployedImage(stack, build, deployed);
    if (name !== undefined) return { build, name };
    throw swarmError('CHECKOUT_NEEDED', { stack, why: `the image of the service ${build.service} must be built` });
  });
}

/** Prefers the version that services use: after a rollback, that is not the newest. */
function withDeployedContent(
  wanted: StackObject,
  stack: string,
  stored: readonly (Secret | Config)[],
  deployed: readonly ServiceSpec[],
): StackObject {
  if (wanted.external || wanted.data.length > 0) return wanted;
  const usedIds = new Set(
    deployed.flatMap(({ task_template: { container_spec }, routes }) => [
      ...container_spec.secrets.map(({ secret_id }) => secret_id),
      ...container_spec.configs.map(({ config_id }) => config_id),
      ...routes.flatMap(listRouteSecrets).map(({ secret_id }) => secret_id),
    ]),
  );
  const versions = stored
    .filter((object) => object.spec.labels[STACK_LABEL] === stack && getBaseName(object) === wanted.name)
    .filter(({ spec }) => isSameMessage(spec.templating, wanted.templating))
    .sort((a, b) => getObjectVersion(b) - getObjectVersion(a));
  const version = versions.find(({ id }) => usedIds.has(id)) ?? versions[0];
  if (version) return { ...wanted, keptVersionId: version.id };
  throw swarmError('CHECKOUT_NEEDED', { stack, why: `the content of the ${wanted.kind} ${wanted.name} is not stored` });
}

/** Returns a warning about new paths, which have no files. Throws if a deployed path would lose its files. */
function checkProjectMounts(stack: string, wanted: StackSpecs, deployed: readonly ServiceSpec[]): string[] {
  const before = listDeployedMounts({ specs: deployed });
  const newPaths = listDeployedMounts({ specs: wanted.services.map(makeServiceSpec) })
    .filter(({ path, volume }) => !before.some((mount) => mount.path === path && mount.volume === volume))
    .map(({ path }) => path);
  const emptied = before.find(({ path, digest }) => digest !== '' && newPaths.includes(path));
  if (emptied)
    throw swarmError('CHECKOUT_NEEDED', {
      stack,
      why: `${emptied.path} changes between read-only and writable, so its files must be sent again`,
    });
  if (newPaths.length === 0) return [];
  const paths = formatShortList([...new Set(newPaths)]);
  return [`tasks get an empty folder for ${paths}. Only "swarm stack deploy" sends project files`];
}
