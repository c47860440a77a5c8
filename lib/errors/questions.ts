/** The errors that ask a user for consent. The code of each is also the code of its question (model/questions/). */
import { defineError } from './row.js';

/** `message` is the questions' texts, followed by the flag that answers them. A terminal asks with `prompt`. */
const defineQuestion = <const M extends `{changes}. To ${string}, run swarm with --accept${string}`>(
  message: M,
  prompt: string,
) => ({ ...defineError(message, 'FAILED_PRECONDITION'), prompt });

export const questionErrors = {
  OLDER_DATA: defineQuestion(
    '{changes}. To continue with the older data, without the later writes, run swarm with --accept-older-data',
    'Go on with the older data?',
  ),
  EMPTY_DATA: defineQuestion(
    '{changes}. To continue without that data, run swarm with --accept-empty-data',
    'Go on without that data?',
  ),
  ANONYMOUS_DATA: defineQuestion(
    '{changes}. To go on without keeping that data, run swarm with --accept anonymous-data',
    'Go on without keeping that data?',
  ),
  SPLIT_DATA: defineQuestion(
    '{changes}. To go on with separate copies, run swarm with --accept split-data',
    'Go on with separate copies?',
  ),
  FOREIGN_DATA: defineQuestion(
    '{changes}. To share that data, run swarm with --accept foreign-data',
    'Share that data?',
  ),
  INCOMPATIBLE_DATA: defineQuestion(
    '{changes}. To give it the data anyway, run swarm with --accept incompatible-data',
    'Give it the data anyway?',
  ),
  COMPOSE_RUNNING: defineQuestion(
    '{changes}. To run both at once, run swarm with --accept compose-running',
    'Run both at once?',
  ),
  ROUTE_EXPOSED: defineQuestion(
    '{changes}. To go on without that protection, run swarm with --accept route-exposed',
    'Go on without that protection?',
  ),
  HOST_ACCESS: defineQuestion(
    '{changes}. To share that anyway, run swarm with --accept host-access',
    'Share that anyway?',
  ),
  AMBIGUOUS_NAME: defineQuestion(
    '{changes}. To go on with that name, run swarm with --accept ambiguous-name',
    'Go on with that name?',
  ),
  EARLIER_IMAGE: defineQuestion(
    '{changes}. To run the earlier image on that data anyway, run swarm with --accept earlier-image',
    'Run the earlier image on that data?',
  ),
  UPGRADE_WITHOUT_BACKUP: defineQuestion(
    '{changes}. To upgrade anyway, run swarm with --accept upgrade-without-backup',
    'Upgrade without a backup of that data?',
  ),
  OTHER_REPOSITORY: defineQuestion(
    '{changes}. To deploy over the stack, run swarm with --accept other-repository',
    'Deploy from this repository?',
  ),
  REPLACED_EDIT: defineQuestion(
    '{changes}. To replace the edit, run swarm with --accept replaced-edit',
    'Replace the edit?',
  ),
  OMITTED_FILE: defineQuestion(
    '{changes}. To deploy with only these files, run swarm with --accept omitted-file',
    'Deploy with only these files?',
  ),
  UNSELECTED_SERVICE: defineQuestion(
    '{changes}. To remove it, run swarm with --accept unselected-service',
    'Remove it?',
  ),
  EMPTY_VARIABLE: defineQuestion(
    '{changes}. To go on with the empty value, run swarm with --accept empty-variable',
    'Go on with the empty value?',
  ),
  CHANGED_VARIABLE: defineQuestion(
    '{changes}. To go on with the other value, run swarm with --accept changed-variable',
    'Go on with the other value?',
  ),
  BUILD_VARIABLE: defineQuestion(
    '{changes}. To go on without those values, run swarm with --accept build-variable',
    'Go on without those values?',
  ),
  ENV_FILE_SYNTAX: defineQuestion(
    '{changes}. To go on with these values, run swarm with --accept env-file-syntax',
    'Go on with these values?',
  ),
  DATABASE_PASSWORD: defineQuestion(
    '{changes}. To change the variable anyway, run swarm with --accept database-password',
    'Change the variable anyway?',
  ),
  PORT_TAKEOVER: defineQuestion(
    '{changes}. To publish the port anyway, run swarm with --accept port-takeover',
    'Publish the port anyway?',
  ),
  OPEN_DATABASE: defineQuestion(
    '{changes}. To publish the port anyway, run swarm with --accept open-database',
    'Publish the port anyway?',
  ),
  APPEND_ONLY: defineQuestion(
    '{changes}. To go on after that, run swarm with --accept append-only',
    'Restart it with the append-only file?',
  ),
  DUMP_PIPE: defineQuestion('{changes}. To keep the pipe, run swarm with --accept dump-pipe', 'Keep the pipe?'),
  RARER_BACKUPS: defineQuestion(
    '{changes}. To go on with the rarer backups, run swarm with --accept rarer-backups',
    'Go on with the rarer backups?',
  ),
};
