/**
 * Reads the `build` settings of the services in a Compose project, and gives the services the names of the built
 * images. `project.source.variables` has the values of the environment variables that secrets are read from, by their
 * key path in the file.
 */
import { formatBuiltRepository, isBuiltImageOfStack } from '../model/image/built.js';
import { withTag } from '../model/image/reference.js';
import { STACK_IMAGE_LABEL } from '../model/labels.js';
import { listRouteSecrets } from '../model/route/secrets.js';
import type { ServiceSpec } from '../proto/types.js';
import { getClusterObjectName } from './convert/objects.js';
import { convertRoutes } from './convert/routes.js';
import type { Project } from './project.js';
import { readBuild, type BuildConfig, type BuildSecretReference } from './schema/build.js';
import { findChild, type ReadContext } from './schema/read.js';
import type { ServiceConfig } from './schema/service.js';
import type { StackNode } from './yaml/parse.js';

export type BuildSecret = { key: string; id: string } & ({ file: string } | { value: string });

export interface ServiceBuild extends Omit<BuildConfig, 'secrets'> {
  /** The service's key under `services` in the Compose file. */
  service: string;
  secrets: BuildSecret[];
  /** The service's placement constraints. Only nodes that meet them need the image. */
  constraints: string[];
}

/** A build, and the name of its image in the cluster. */
export interface NamedBuild {
  build: ServiceBuild;
  name: string;
}

/**
 * Reads and validates the key `build` of all services. `tree`: the merged YAML that the project was read from. A build
 * cannot use a sealed variable: a secret value that the cluster stores, and gives only to tasks.
 */
export function readBuilds(tree: StackNode, project: Project, context: ReadContext): ServiceBuild[] {
  return Object.entries(project.services).flatMap(([service, { build, platform, deploy }]) => {
    const node = findChild(findChild(findChild(tree, 'services'), service), 'build');
    const config = node && build !== undefined ? readBuild(node, context) : undefined;
    if (!node || !config) return [];
    const addProblem = (at = node.at, message: string): undefined =>
      context.problems.add('VALUE', at, `services.${service}.build: ${message}`);
    if (platform !== undefined && config.platforms?.includes(platform) === false)
      addProblem(
        findChild(node, 'platforms')?.at,
        `"platforms" lacks ${platform}, which is the "platform" of the service`,
      );
    const secrets = (config.secrets ?? []).flatMap((secretRef) => {
      const secret = resolveBuildSecret(secretRef, project);
      const secretValue = project.source.variables.get(`secrets.${secretRef.source}.environment`) ?? '';
      for (const { name } of context.stored.listReferenced(secretValue))
        addProblem(
          context.itemPositions.get(secretRef),
          `the build runs on this machine, which cannot read the sealed variable ${name}. Remove it with "swarm stack env rm", and set it here`,
        );
      return typeof secret === 'string' ? (addProblem(context.itemPositions.get(secretRef), secret) ?? []) : secret;
    });
    const constraints = deploy?.placement?.constraints ?? [];
    return { ...config, ...(platform !== undefined && { platforms: [platform] }), service, secrets, constraints };
  });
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
