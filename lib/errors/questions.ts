/** The errors that ask a user for consent. The code of each is also the code of its question (model/questions/). */
import { defineError } from './row.js';

/** A question's error ends with "To `action`, run swarm with" and its consents. A terminal asks with `prompt`. */
const defineQuestion = (action: string, prompt: string) => ({
  ...defineError('{changes}', 'FAILED_PRECONDITION'),
  action,
  prompt,
});

export const questionErrors = {
  OLDER_DATA: defineQuestion('continue with the older data, without the later writes', 'Go on with the older data?'),
  EMPTY_DATA: defineQuestion('continue without that data', 'Go on without that data?'),
  ANONYMOUS_DATA: defineQuestion('go on without keeping that data', 'Go on without keeping that data?'),
  SPLIT_DATA: defineQuestion('go on with separate copies', 'Go on with separate copies?'),
  FOREIGN_DATA: defineQuestion('share that data', 'Share that data?'),
  INCOMPATIBLE_DATA: defineQuestion('give it the data anyway', 'Give it the data anyway?'),
  COMPOSE_RUNNING: defineQuestion('run both at once', 'Run both at once?'),
  ROUTE_EXPOSED: defineQuestion('go on without that protection', 'Go on without that protection?'),
  HOST_ACCESS: defineQuestion('share that anyway', 'Share that anyway?'),
  AMBIGUOUS_NAME: defineQuestion('go on with that name', 'Go on with that name?'),
  EARLIER_IMAGE: defineQuestion('run the earlier image on that data anyway', 'Run the earlier image on that data?'),
  UPGRADE_WITHOUT_BACKUP: defineQuestion('upgrade anyway', 'Upgrade without a backup of that data?'),
  OTHER_REPOSITORY: defineQuestion('deploy over the stack', 'Deploy from this repository?'),
  REPLACED_EDIT: defineQuestion('replace the edit', 'Replace the edit?'),
  OMITTED_FILE: defineQuestion('deploy with only these files', 'Deploy with only these files?'),
  EMPTY_VARIABLE: defineQuestion('go on with the empty value', 'Go on with the empty value?'),
  CHANGED_VARIABLE: defineQuestion('go on with the other value', 'Go on with the other value?'),
  BUILD_VARIABLE: defineQuestion('go on without those values', 'Go on without those values?'),
  ENV_FILE_SYNTAX: defineQuestion('go on with these values', 'Go on with these values?'),
  DATABASE_PASSWORD: defineQuestion('change the variable anyway', 'Change the variable anyway?'),
  OPEN_DATABASE: defineQuestion('publish the port anyway', 'Publish the port anyway?'),
  APPEND_ONLY: defineQuestion('go on after that', 'Restart it with the append-only file?'),
};

export type QuestionCode = keyof typeof questionErrors;

export const QUESTION_CODES = Object.keys(questionErrors) as QuestionCode[];

export const isQuestionCode = (code: string): code is QuestionCode => Object.hasOwn(questionErrors, code);
