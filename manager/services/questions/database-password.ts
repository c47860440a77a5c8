/**
 * Asks before a database that has its data gets a new password variable. Its image would ignore that, while the apps
 * that share the variable would use it, and be locked out.
 */
import { hasRun } from '../../../model/convergence/observed.js';
import {
  findValueSource,
  listDatabaseAccounts,
  type ServerAccount,
  type ValueSource,
} from '../../../model/questions/database-passwords.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import { parseVariableSecretName } from '../../../model/variables/names.js';
import { fillPlaceholders, listPlaceholderNames } from '../../../model/variables/placeholders.js';
import type { Secret, Service, ServiceSpec } from '../../../proto/types.js';
import { StackAuthorizer } from '../../access/roles/stack-authorizer.js';
import { isRunningAsDesired } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';
import type { QuestionContext, QuestionRule } from './context.js';
import { tryDatabaseLogin } from './database-login.js';

export const findNewDatabasePasswords: QuestionRule = async (proposal, context) => {
  const { view, holder } = context;
  const authorizer = holder && new StackAuthorizer(view, holder);
  const checks = proposal.services.flatMap(({ spec, before }) => {
    const service = before && view.services.byName(spec.name);
    // The change of another's service is refused anyway. A question would tell whether a guess was right.
    if (!service || authorizer?.owns(service.spec) === false) return [];
    const accounts = listDatabaseAccounts(service.spec.task_template.container_spec);
    if (accounts.length === 0 || !keepsData(view, service, spec)) return [];
    const readValue = createValueReader(view, proposal, service, authorizer);
    return accounts.map((account) => checkAccount(context, { service, spec, account, readValue }));
  });
  return (await Promise.all(checks)).flat();
};

/** A volume has a record even if no task is left, as after scaling to 0. */
function keepsData(view: StoreView, { id, spec: before }: Service, spec: ServiceSpec): boolean {
  const oldSources = before.task_template.container_spec.mounts.map(({ source }) => source);
  const kept = spec.task_template.container_spec.mounts.filter(
    ({ source, read_only }) => source !== '' && !read_only && oldSources.includes(source),
  );
  const hasStarted =
    [...view.tasks.byService(id)].some(hasRun) ||
    view.serviceRevisions.byService(id).some(({ outcome }) => outcome === 'well');
  return kept.some(({ source }) => hasStarted || [...view.volumes.byName(source)].length > 0);
}

/** Returns undefined if the managers do not have the value, as for a file of a host. */
type ValueReader = (source: ValueSource) => string | undefined;

/** The value goes into the service's container, so a secret counts only if the caller may give it to that service. */
function createValueReader(
  view: StoreView,
  { unstored }: ChangeProposal,
  service: Service,
  authorizer: StackAuthorizer | undefined,
): ValueReader {
  const { secrets, variables } = service.spec.task_template.container_spec;
  const mayRead = ({ id, spec }: Secret): boolean =>
    !authorizer ||
    [...secrets, ...variables].some(({ secret_id }) => secret_id === id) ||
    (spec.name.includes('/') ? authorizer.has(parseVariableSecretName(spec.name)?.stack) : authorizer.owns(spec));
  const readSecret = (id: string, unstoredValue: string | undefined): string | undefined => {
    const secret = view.secrets.get(id);
    if (!secret) return unstoredValue;
    return mayRead(secret) ? secret.spec.data.toString() : undefined;
  };
  return ({ key, text, secret, variables: references }) => {
    // The images drop the line ends after a file's content.
    const template = key.endsWith('_FILE')
      ? secret && readSecret(secret.secret_id, unstored?.secrets[secret.secret_name])?.replace(/\n+$/, '')
      : text;
    if (template === undefined) return undefined;
    const values = new Map(
      references.map(({ name, secret_id }) => [name, readSecret(secret_id, unstored?.variables[name])]),
    );
    const isKnown = listPlaceholderNames(template).every((name) => values.get(name) !== undefined);
    return isKnown ? fillPlaceholders(template, (name) => values.get(name)) : undefined;
  };
}

const identifySource = ({ key, text, secret, variables }: ValueSource): string =>
  [key, text, secret?.secret_name, ...variables.map(({ secret_name }) => secret_name)].join();

interface AccountChange {
  service: Service;
  spec: ServiceSpec;
  account: ServerAccount;
  readValue: ValueReader;
}

async function checkAccount(
  context: QuestionContext,
  { service, spec, account, readValue }: AccountChange,
): Promise<Question[]> {
  const container = spec.task_template.container_spec;
  const old = findValueSource(service.spec.task_template.container_spec, account.passwordKeys);
  const next = findValueSource(container, account.passwordKeys);
  if (!old || !next || identifySource(old) === identifySource(next)) return [];
  const password = readValue(next);
  if (password !== undefined && password === readValue(old)) return [];
  const userSource = findValueSource(container, account.userKeys);
  const user = userSource ? readValue(userSource) : account.defaultUser;
  const task = [...context.view.tasks.byService(service.id)].find((each) => isRunningAsDesired(each, context.view));
  const login =
    task && password !== undefined && user !== undefined
      ? await tryDatabaseLogin(context, task, { server: account.server, user, password })
      : 'unknown';
  if (login === 'accepted') return [];
  const result = login === 'refused' ? 'the database refuses it' : 'the swarm cannot try it on the database';
  const text =
    `${spec.name} gets a new ${next.key}, and ${result}. An image sets the password only for empty data, ` +
    'so apps that use the new one may be locked out. First set it in the database, such as with ALTER USER';
  return [createQuestion('DATABASE_PASSWORD', [spec.name], text)];
}
