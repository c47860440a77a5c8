/**
 * Detects health and readiness checks that call their own service by its DNS name, as `wget http://api/` does. Pure.
 */
import { fillPlaceholders } from '../../../../model/variables/placeholders.js';
import type { TaskSpec } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/kinds.js';

/**
 * Whether the health check or the readiness command has one of the service's DNS `names` in an argument, or in an
 * environment variable that an argument refers to. Arguments and environment variables may contain placeholders for
 * secret values, which the container's `variables` map to stored secrets. The placeholders are filled in first.
 */
export function isCheckedByName(
  { container_spec: container, ready }: TaskSpec,
  names: readonly string[],
  secrets?: StoreView['secrets'],
): boolean {
  const getVariableValue = (name: string) =>
    secrets?.get(container.variables.find((variable) => variable.name === name)?.secret_id ?? '')?.spec.data.toString();
  const commands = [container.healthcheck?.test.slice(1) ?? [], ready?.command ?? []];
  // Skips the program's name, which is often that of its service: "consul members".
  const args = commands.map((command) => command.join(' ').replace(/^\s*\S+/, '')).join(' ');
  const variables = new Set(Array.from(args.matchAll(/\$\{?(\w+)/g), ([, name]) => name));
  const envEntries = container.env.filter((entry) => variables.has(entry.split('=', 1)[0]));
  const hostnames = [args, ...envEntries].flatMap(
    (text) => fillPlaceholders(text, getVariableValue).toLowerCase().match(HOSTNAME_PATTERN) ?? [],
  );
  // The name of the network may follow: "api.backend".
  return hostnames.some((hostname) => names.some((name) => `${hostname}.`.startsWith(`${name.toLowerCase()}.`)));
}

/** A word that may name a host. A part of a path does not, as in "http://localhost/api". */
const HOSTNAME_PATTERN = /(?<![\w.-]|(?<!\/)\/)\w[\w.-]*/g;
