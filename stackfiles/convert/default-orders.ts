/**
 * Chooses the update order (`start-first` or `stop-first`) for the services whose stack files set none. The choice
 * depends on whether other services of the stack call the service. To find that out, the service's host name is also
 * searched for in their configs, and in their filesets. A fileset is a local file or folder that a deploy uploads for a
 * service to mount (listed in `project_mounts`).
 */
import { buffer } from 'node:stream/consumers';
import { limits } from '../../lib/limits.js';
import { callsService, mentionsServiceHost } from '../../model/disruption/callers.js';
import {
  computeDefaultOrders,
  recordsUnsetParallelism,
  shouldDefaultToStartFirst,
} from '../../model/disruption/default-order.js';
import { readFileset } from '../../model/project/fileset.js';
import { parseManifest } from '../../model/project/manifest.js';
import { fillPlaceholders, listPayloadVariables } from '../../model/variables/placeholders.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { LocalFileset } from '../project-files/reader.js';
import type { StackObject, StackSpecs } from '../stack-specs.js';
import { fillServiceTexts } from './variables.js';

interface StackContents {
  services: readonly ServiceSpec[];
  configs: readonly StackObject[];
  filesets: readonly LocalFileset[];
  deployedStartFirst: readonly string[];
}

/**
 * Chooses between `start-first` and `stop-first` for the services whose files set no update order, and marks those
 * whose files set no parallelism.
 */
export async function withDefaultUpdateOrders(
  stackSpecs: StackSpecs,
  filesets: readonly LocalFileset[],
): Promise<StackSpecs> {
  /**
   * Looks up a non-secret variable that the cluster stores for the stack. Its placeholders are filled in, since the
   * value may be a host name.
   */
  const findValue = (name: string): string | undefined => stackSpecs.plainValues?.get(name);
  const services = stackSpecs.services.map((spec) => fillServiceTexts(makeServiceSpec(spec), findValue));
  const configs = stackSpecs.configs.map((config) =>
    listPayloadVariables(config).length > 0
      ? { ...config, data: Buffer.from(fillPlaceholders(config.data.toString(), findValue)) }
      : config,
  );
  /** The services whose network namespace another service joins. They get no default order. */
  const networkOwners = new Set(services.map(({ task_template }) => task_template.network_owner));
  const stack = { services, configs, filesets, deployedStartFirst: stackSpecs.deployedStartFirst ?? [] };
  const servicesWithUpdateOrders: ServiceSpecInput[] = [];
  for (const [index, spec] of services.entries()) {
    // The search for callers reads files, so it only runs if its result matters.
    const dependsOnCallers = shouldDefaultToStartFirst(spec, true) && !shouldDefaultToStartFirst(spec);
    const isCalled = dependsOnCallers && (await isCalledInStack(spec, stack));
    const defaultUpdateOrders = networkOwners.has(spec.name)
      ? {}
      : computeDefaultOrders(spec, stackSpecs.chosenOrders?.[spec.name] ?? [], isCalled);
    const { update_config: update } = { ...spec, ...defaultUpdateOrders };
    const isUnset = !stackSpecs.chosenParallelism?.includes(spec.name) && recordsUnsetParallelism(update);
    servicesWithUpdateOrders.push({
      ...stackSpecs.services[index],
      ...defaultUpdateOrders,
      ...(isUnset && { update_config: { ...update, parallelism_unset: true } }),
    });
  }
  return { ...stackSpecs, services: servicesWithUpdateOrders };
}

async function isCalledInStack(service: ServiceSpec, stack: StackContents): Promise<boolean> {
  for (const caller of stack.services.filter(({ name }) => name !== service.name)) {
    if (callsService(caller, service)) return true;
    const { configs, project_mounts } = caller.task_template.container_spec;
    const mounted = stack.configs.filter(({ name }) => configs.some(({ config_name }) => config_name === name));
    if (mounted.some(({ data }) => mentionsServiceHost(data.toString(), service))) return true;
    const hasUnreadFiles =
      project_mounts.some(({ digest }) => digest !== '') || mounted.some(({ keptVersionId }) => keptVersionId);
    if (hasUnreadFiles && stack.deployedStartFirst.includes(service.name)) return true;
    for (const fileset of stack.filesets.filter(({ digest }) =>
      project_mounts.some((mount) => mount.digest === digest),
    ))
      if (mentionsServiceHost(await readSettingsText(fileset), service)) return true;
  }
  return false;
}

/** Returns the text of a small fileset. A larger fileset holds code or data rather than settings, and is skipped. */
async function readSettingsText(fileset: LocalFileset): Promise<string> {
  const entries = [...parseManifest(fileset.manifest).values()];
  const size = entries.reduce((sum, entry) => sum + (entry.kind === 'file' ? entry.size : 0), 0);
  if (size > limits.project_settings_bytes_max) return '';
  return readFileset(fileset.pack(), fileset.parts?.packed ?? fileset.digest, async ({ files }) => {
    const texts: string[] = [];
    for await (const { content } of files) texts.push((await buffer(content)).toString());
    return texts.join('\n');
  });
}
