/**
 * Reads the `build` settings of the services in a Compose project, and gives the services the names of the built
 * images. `project.source.variables` has the values of the environment variables that secrets are read from, by their
 * key path in the file.
 */
import { must } from '../lib/assert.js';
import { formatBuiltRepository, isBuiltImageOfStack } from '../model/image/built.js';
import { withTag } from '../model/image/reference.js';
import { STACK_IMAGE_LABEL } from '../model/labels.js';
import { listRouteSecrets } from '../model/route/secrets.js';
import { fillPlaceholders, listPlaceholderNames } from '../model/variables/placeholders.js';
import type { ServiceSpec } from '../proto/types.js';
import { getClusterObjectName } from './convert/objects.js';
import { convertRoutes } from './convert/routes.js';
import { ProblemCollector } from './problems.js';
import type { Project } from './project.js';
import { readBuild, SERVICE_CONTEXT_PREFIX, type BuildConfig, type BuildSecretReference } from './schema/build.js';
import { findChild, type ReadContext } from './schema/read.js';
import type { ServiceConfig } from './schema/service.js';
import type { StackNode } from './yaml/parse.js';

/** A `value` may have placeholders of sealed variables. */
export type BuildSecret = { key: string; id: string } & ({ file: string } | { value: string });

export interface ServiceBuild extends Omit<BuildConfig, 'secrets' | 'tags'> {
  /** The service's key under `services` in the Compose file. */
  service: string;
  /** The names that Compose would give to the image. */
  imageNames: string[];
  secrets: BuildSecret[];
  /** The service's placement constraints. Only nodes that meet them need the image. */
  constraints: string[];
}

/** The build of a service whose profile is not active. It runs only if another build needs its image. */
export interface InactiveBuild extends Pick<ServiceBuild, 'service' | 'imageNames'> {
  /** Throws a StackFileError. */
  read(): ServiceBuild;
}

/** A build, and the name of its image in the cluster. */
export interface NamedBuild {
  build: ServiceBuild;
  name: string;
}

interface BuildsInput {
  /** The merged YAML with the services of all profiles. */
  allServices: StackNode;
  project: Project;
  stack: string | undefined;
}

const findService = (tree: StackNode, service: string): StackNode | undefined =>
  findChild(findChild(tree, 'services'), service);

const listTexts = (node: StackNode | undefined): string[] =>
  (node?.kind === 'list' ? node.items : [node]).flatMap((item) =>
    item?.kind === 'scalar' && item.value ? String(item.value) : [],
  );

/** Reads and validates the key `build` of the active services. `tree`: the YAML that the project was read from. */
export function readBuilds(tree: StackNode, input: BuildsInput, context: ReadContext): ServiceBuild[] {
  return Object.entries(input.project.services).flatMap(
    ([service, { build }]) => (build !== undefined && readServiceBuild(tree, service, input, context)) || [],
  );
}

/** The mistakes and the missing variables of a build count only once it is read. */
export function listInactiveBuilds(input: BuildsInput, context: ReadContext): InactiveBuild[] {
  const { allServices, project } = input;
  return project.source.inactiveServices
    .filter((service) => findChild(findService(allServices, service), 'build'))
    .map((service) => ({
      service,
      imageNames: listImageNames(service, input),
      read: () => {
        const problems = new ProblemCollector();
        const build = readServiceBuild(allServices, service, input, { ...context, problems });
        problems.throwIfAny(project.source.files);
        return must(build, 'a build without problems');
      },
    }));
}

function listImageNames(service: string, { allServices, project, stack }: BuildsInput): string[] {
  const node = findService(allServices, service);
  const [image] = listTexts(findChild(node, 'image'));
  const projectNames = [...new Set([stack, project.name])].filter((name) => name !== undefined);
  // Compose 1 has joined the names by "_".
  const defaults = projectNames.flatMap((name) => [`${name}-${service}`, `${name}_${service}`]);
  return [...(image === undefined ? defaults : [image]), ...listTexts(findChild(findChild(node, 'build'), 'tags'))];
}

function readServiceBuild(
  tree: StackNode,
  service: string,
  input: BuildsInput,
  context: ReadContext,
): ServiceBuild | undefined {
  const { allServices, project } = input;
  const node = findChild(findService(tree, service), 'build');
  const read = node && readBuild(node, context);
  if (!node || !read) return undefined;
  const { tags: _tags, ...config } = read;
  const addProblem = (at = node.at, message: string): undefined =>
    context.problems.add('VALUE', at, `services.${service}.build: ${message}`);
  const settings = project.services[service];
  const platform = settings ? settings.platform : listTexts(findChild(findService(tree, service), 'platform'))[0];
  if (platform !== undefined && config.platforms?.includes(platform) === false)
    addProblem(
      findChild(node, 'platforms')?.at,
      `"platforms" lacks ${platform}, which is the "platform" of the service`,
    );
  for (const location of Object.values(config.additional_contexts ?? {})) {
    const other = location.slice(SERVICE_CONTEXT_PREFIX.length);
    if (location.startsWith(SERVICE_CONTEXT_PREFIX) && !findChild(findService(allServices, other), 'build'))
      addProblem(
        findChild(node, 'additional_contexts')?.at,
        `"${location}" names a service that does not exist, or has no "build"`,
      );
  }
  const secrets = (config.secrets ?? []).flatMap((secretRef) => {
    const secret = resolveBuildSecret(secretRef, project);
    return typeof secret === 'string' ? (addProblem(context.itemPositions.get(secretRef), secret) ?? []) : secret;
  });
  return {
    ...config,
    ...(platform !== undefined && { platforms: [platform] }),
    service,
    imageNames: listImageNames(service, input),
    secrets,
    constraints: settings?.deploy?.placement?.constraints ?? [],
  };
}

/** Returns the secret that a build refers to, or an error message if a build cannot use it. */
function resolveBuildSecret(
  { source: key, target: id = key }: BuildSecretReference,
  project: Project,
): BuildSecret | string {
  const definition = Object.hasOwn(project.secrets, key) ? project.secrets[key] : undefined;
  if (!definition) return `there is no secret "${key}": define it under the top-level key "secrets"`;
  if (definition.external) return `the secret "${key}" is external, but a build needs its "file" or "environment"`;
  if (definition.file !== undefined) return { key, id, file: definition.file };
  return { key, id, value: project.source.variables.get(`secrets.${key}.environment`) ?? '' };
}

export const listSealedSecretNames = ({ secrets }: ServiceBuild): string[] =>
  secrets.flatMap((secret) => ('value' in secret ? listPlaceholderNames(secret.value) : []));

export const withSecretValues = (
  build: ServiceBuild,
  findValue: (name: string) => string | undefined,
): ServiceBuild => ({
  ...build,
  secrets: build.secrets.map((secret) =>
    'value' in secret ? { ...secret, value: fillPlaceholders(secret.value, findValue) } : secret,
  ),
});

/** Returns the image of this build that one of the `deployed` services runs. */
export function findDeployedImage(
  stack: string,
  { service }: ServiceBuild,
  deployed: readonly ServiceSpec[],
): string | undefined {
  const repository = formatBuiltRepository(stack, service);
  return deployed
    .map(({ labels }) => labels[STACK_IMAGE_LABEL] ?? '')
    .find((name) => isBuiltImageOfStack(stack, name) && name.startsWith(`${repository}:`));
}

/**
 * Returns the Compose project as it is deployed, with the names of the built images. As in Compose, a service without a
 * build gets a built image too if it has the same `image` as the service that builds it. Secrets that only builds use
 * do not go to the cluster.
 */
export function withBuiltImages(project: Project, built: readonly NamedBuild[], stack: string): Project {
  const services = Object.entries(project.services);
  const getTaggedImage = (key: string): string | undefined => {
    const { image } = project.services[key] ?? {};
    return image && withTag(image);
  };
  const updatedServices = services.map(([key, service]): [string, ServiceConfig] => {
    const ownBuild = built.find(({ build }) => build.service === key);
    const image = (ownBuild ?? built.find(({ build }) => getTaggedImage(build.service) === getTaggedImage(key)))?.name;
    return [key, image === undefined ? service : { ...service, image, pull_policy: 'never' }];
  });
  const buildSecretKeys = new Set(built.flatMap(({ build }) => build.secrets.map(({ key }) => key)));
  const mounted = new Set(services.flatMap(([, { secrets = [] }]) => secrets.map(({ source }) => source)));
  const routes = services.flatMap(([, service]) => convertRoutes(service, project, stack));
  const routeSecrets = new Set(routes.flatMap(listRouteSecrets).map(({ secret_name }) => secret_name));
  const secrets = Object.entries(project.secrets).filter(
    ([key, secret]) =>
      !buildSecretKeys.has(key) || mounted.has(key) || routeSecrets.has(getClusterObjectName(secret, key, stack)),
  );
  return { ...project, services: Object.fromEntries(updatedServices), secrets: Object.fromEntries(secrets) };
}
