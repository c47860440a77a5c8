/**
 * Completes a service's specification before the CLI sends it to the managers: adds the ids of its secrets and configs,
 * the registry credentials, and the digest of its image.
 */
import { Option, type Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { suggestName } from '../../../lib/suggestion.js';
import { listSecretRefs } from '../../../model/route/secrets.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { pinImage } from '../../../client/pin-image.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { findRegistryAuth } from '../../registry-auth.js';
import { payloadClients } from '../payload/kind.js';
import { buildListRequest } from '../shared.js';
import type { Warning } from '../../../model/warnings/warning.js';

export interface ImageFlags {
  resolveImage: boolean;
  withRegistryAuth?: boolean;
}

export function addImageOptions(command: Command): Command {
  command.option('--no-resolve-image', 'Do not query the registry to resolve image digest and supported platforms');
  const description = 'Send registry authentication details to the nodes';
  return command.addOption(new Option('--with-registry-auth', description));
}

/**
 * Fills in the ids of secrets and configs that have only a name. Throws SECRET_NOT_FOUND or CONFIG_NOT_FOUND, with
 * Docker's message.
 */
export async function resolveReferences(app: App, spec: ServiceSpec): Promise<void> {
  const { configs } = spec.task_template.container_spec;
  const newSecrets = listSecretRefs(spec).filter(({ secret_id: id }) => id === '');
  const secretIds = await lookUpIds(app, 'secret', new Set(newSecrets.map(({ secret_name: name }) => name)));
  for (const reference of newSecrets) reference.secret_id = secretIds.get(reference.secret_name) ?? '';
  const newConfigs = configs.filter(({ config_id: id }) => id === '');
  const configIds = await lookUpIds(app, 'config', new Set(newConfigs.map(({ config_name: name }) => name)));
  for (const reference of newConfigs) reference.config_id = configIds.get(reference.config_name) ?? '';
}

/** Returns ids by name. Throws SECRET_NOT_FOUND or CONFIG_NOT_FOUND if one is missing. */
async function lookUpIds(
  app: App,
  kind: 'secret' | 'config',
  names: ReadonlySet<string>,
): Promise<ReadonlyMap<string, string>> {
  if (names.size === 0) return new Map();
  const list = async (filter: Record<string, string[]>) =>
    new Map(
      (await payloadClients[kind].list(app, buildListRequest({}, filter))).map(({ id, spec }) => [spec.name, id]),
    );
  const ids = await list({ name: [...names] });
  for (const name of names) {
    if (ids.has(name)) continue;
    const suggestion = suggestName(name, (await list({})).keys());
    throw swarmError(kind === 'secret' ? 'SECRET_NOT_FOUND' : 'CONFIG_NOT_FOUND', { name }, { suggestion });
  }
  return ids;
}

/**
 * Adds the user's registry credentials, and the image's digest and platforms, if the flags request them. If the
 * registry does not respond, nodes use whichever image they have or can pull, and the returned warnings say so. Print
 * the warnings only after the service is stored: next to an error, they would obscure its cause.
 */
export async function prepareImage(
  app: App,
  spec: ServiceSpec,
  { resolveImage, withRegistryAuth = false }: ImageFlags,
): Promise<Warning[]> {
  const { container_spec: container } = spec.task_template;
  const auth = withRegistryAuth ? await findRegistryAuth(app.io, container.image) : '';
  if (auth !== '') container.pull_options = { registry_auth: auth };
  return resolveImage ? pinImage(createClusterContext(app), spec, auth) : [];
}
