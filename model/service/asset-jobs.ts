/**
 * Tells a job that copies assets into a volume from a database migration. A rollback must run the first again, and must
 * never run the second in its old version. So a job in doubt counts as a migration. Pure.
 */
import { SERVER_KINDS } from '../../lib/programs.js';
import type { ContainerSpec, ServiceSpec } from '../../proto/types.js';
import { areOverlapping, listDirectoryMounts, type DirectoryMount } from '../directories/directory.js';
import { splitCommands } from '../directories/servers.js';
import { isStorePath } from '../directories/stores.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { canSkipOnRollback } from './migration.js';

/** A command that only handles files, or with which a framework publishes its assets. */
const FILE_COMMAND =
  /^((\S*\/)?(ba|a|da)?sh -\w*c )?(exec )?((\S*\/)?(cp|rsync|tar|unzip|mv|rm|ln|mkdir|chown|chmod|cd|set|echo)( [^`(]*)?|((bundle exec|python3?|php) )?\S+ (collectstatic|assets:precompile|assets:install)( -\S+)*)$/;
const ASSET_PATH = /(^|[/_.-])(assets|static|staticfiles|public|html|www|htdocs|dist|build)$/;
/** Words of a name, a command or a variable that suggest a database. A URL or a stored value may lead to one. */
const DATABASE_HINT =
  /migrat|schema|upgrade|database|sql|(?<![a-z])(db|dsn|pg[a-z]+)(?![a-z])|\b(?!https?:)\w+:\/\/|\$\{/i;
const DATABASE_NAME = new RegExp(
  SERVER_KINDS.flatMap(({ images = [], mayBeCache }) => (mayBeCache ? [] : images)).join('|'),
  'i',
);

interface ServiceMount extends DirectoryMount {
  container: ContainerSpec;
}

const listMounts = (spec: ServiceSpec): ServiceMount[] =>
  listDirectoryMounts(buildFirstSlotTask(spec)).map((mount) => ({
    ...mount,
    container: spec.task_template.container_spec,
  }));

/** Whether the job only fills volumes or folders for other services of its stack, `specs`. */
export function isAssetJob(specs: readonly ServiceSpec[], job: ServiceSpec): boolean {
  if (!canSkipOnRollback(specs, job)) return false;
  const written = listMounts(job).filter(({ isWritable }) => isWritable);
  if (written.length === 0) return false;
  const shared = specs
    .filter(({ name }) => name !== job.name)
    .flatMap(listMounts)
    .filter((mount) => written.some(({ directory }) => areOverlapping(directory, mount.directory)));
  if (shared.length === 0 || [...written, ...shared].some(({ container, target }) => isStorePath(container, target)))
    return false;
  const { command, args } = job.task_template.container_spec;
  const commands = splitCommands([...command, ...args]);
  if (commands.length > 0 && commands.every((words) => FILE_COMMAND.test(words.join(' ')))) return true;
  // The program is unknown. A folder that an app writes to may have its SQLite database, at any path.
  return !mayUseDatabase(job) && shared.every(({ isWritable, target }) => !isWritable || ASSET_PATH.test(target));
}

function mayUseDatabase({ name, depends_on, task_template: { container_spec: container } }: ServiceSpec): boolean {
  const { command, args, env, secrets, configs } = container;
  return (
    depends_on.length + secrets.length + configs.length > 0 ||
    /migrat/i.test(name) ||
    [...command, ...args, ...env].some((text) => DATABASE_HINT.test(text) || DATABASE_NAME.test(text))
  );
}
