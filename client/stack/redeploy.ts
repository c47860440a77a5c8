/**
 * Prepares a deploy of stack files that the managers have stored, without the checkout that they came from. All that
 * only the checkout had stays as it is deployed: the built images, the contents of secrets, and the project files that
 * the user has neither edited nor uploaded.
 */
import { swarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import { STACK_LABEL } from '../../model/labels.js';
import { selectUploadedMounts } from '../../model/project/mounted-files.js';
import { listRouteSecrets } from '../../model/route/secrets.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { isSameMessage, makeServiceSpec } from '../../proto/objects.js';
import type { Config, Secret, ServiceSpec } from '../../proto/types.js';
import { findDeployedImage, withBuiltImages, type NamedBuild, type ServiceBuild } from '../../stackfiles/builds.js';
import { getBaseName, getObjectVersion } from '../../stackfiles/plan/objects.js';
import { listDeployedMounts } from '../../stackfiles/project-files/layout.js';
import type { ProjectReader } from '../../stackfiles/project-files/reader.js';
import { fetchDeployedStack, resolveProjectFiles } from '../../stackfiles/project-files/resolve.js';
import type { Project } from '../../stackfiles/project.js';
import type { StackObject, StackSpecs } from '../../stackfiles/stack-specs.js';
import type { DeployContext } from '../context.js';
import { createEditedMountsReader, type FileChange } from './edited-mounts.js';
import { fetchClusterObjects, type DeployRequest } from './make-plan.js';

export interface RedeployInput {
  stack: string;
  project: Project;
  builds: readonly ServiceBuild[];
  /** As in the deploy that has stored the files. */
  isRemote: boolean;
  changes: readonly FileChange[];
  uploaded: UploadedMounts;
}

export interface UploadedMounts {
  reader: ProjectReader;
  /** Whether the upload has the whole content of a mounted path. If so, what it lacks is missing. */
  covers(path: string): boolean;
}

/** Throws CHECKOUT_NEEDED, and the errors of `resolveProjectFiles`. */
export async function prepareRedeploy(
  context: DeployContext & Parameters<typeof resolveProjectFiles>[0],
  { stack, project, builds, isRemote, changes, uploaded }: RedeployInput,
): Promise<Pick<DeployRequest, 'wanted' | 'files' | 'warnings' | 'resolveImage'>> {
  const [{ services, secrets, configs }, deployedStack] = await Promise.all([
    fetchClusterObjects(context),
    fetchDeployedStack(context, stack),
  ]);
  const mounts = selectUploadedMounts(listDeployedMounts(deployedStack)).filter(({ path }) => !uploaded.covers(path));
  const { reader: edited, warnings } = await createEditedMountsReader(context, stack, mounts, changes);
  const choose = (path: string): ProjectReader => (uploaded.covers(path) ? uploaded.reader : edited);
  const reader: ProjectReader = {
    exists: (path) => edited.exists(path),
    isFile: (path) => choose(path).isFile(path),
    list: (path, options) => choose(path).list(path, options),
  };
  const files = await resolveProjectFiles(context, { stack, project, isRemote, reader });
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
  warnings.push(...checkProjectMounts(stack, wanted, deployed, uploaded));
  return { wanted, files, warnings, resolveImage: 'differing' };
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
function checkProjectMounts(
  stack: string,
  wanted: StackSpecs,
  deployed: readonly ServiceSpec[],
  uploaded: UploadedMounts,
): Warning[] {
  const before = listDeployedMounts({ specs: deployed });
  const newPaths = listDeployedMounts({ specs: wanted.services.map(makeServiceSpec) })
    .filter(({ path, volume }) => !before.some((mount) => mount.path === path && mount.volume === volume))
    .flatMap(({ path }) => (uploaded.covers(path) ? [] : path));
  const emptied = before.find(({ path, digest }) => digest !== '' && newPaths.includes(path));
  if (emptied)
    throw swarmError('CHECKOUT_NEEDED', {
      stack,
      why: `${emptied.path} changes between read-only and writable, so its files must be sent again`,
    });
  if (newPaths.length === 0) return [];
  const paths = formatShortList([...new Set(newPaths)]);
  return [
    createWarning(
      'edit_adds_empty_folder',
      `tasks get an empty folder for ${paths}. To fill it, add files, or drop the project's folder`,
    ),
  ];
}
