/** Normalizes a task's specification for comparison, by removing what does not matter to a running container. Pure. */
import { makeDnsConfig, makePrivileges } from '../../proto/blank.js';
import type { DnsConfig } from '../../proto/gen/swarm/v1/DnsConfig.js';
import type { Privileges } from '../../proto/gen/swarm/v1/Privileges.js';
import { isSameMessage } from '../../proto/objects.js';
import type { TaskSpec } from '../../proto/types.js';

/** Created lazily: commands that list services load this file, but never need these two values. */
let emptyPrivileges: Privileges | undefined;
let emptyDns: DnsConfig | undefined;
const getEmptyPrivileges = (): Privileges => (emptyPrivileges ??= makePrivileges());
const getEmptyDns = (): DnsConfig => (emptyDns ??= makeDnsConfig());

/**
 * Returns the specification without the registry's credentials, which only matter for the next image pull, and without
 * empty privileges and DNS settings. Some clients always send such empty settings, and others never do: "docker stack
 * deploy" leaves the DNS settings out, and "docker service scale" adds empty ones.
 */
export function normalizeTaskSpec(spec: TaskSpec): TaskSpec {
  const { container_spec: container } = spec;
  const privileges =
    container.privileges && isSameMessage(container.privileges, getEmptyPrivileges()) ? null : container.privileges;
  const dns_config =
    container.dns_config && isSameMessage(container.dns_config, getEmptyDns()) ? null : container.dns_config;
  return { ...spec, container_spec: { ...container, pull_options: null, privileges, dns_config } };
}
