/** Asks before variables give services values that nobody has chosen. The texts have names, and never a value. */
import { basename } from 'node:path';
import { formatShortList } from '../../../lib/short-list.js';
import { createQuestion } from '../../../model/questions/question.js';
import { findDeploySources, SHELL_SOURCE, STORED_VARIABLES_SOURCE } from '../../../model/revision/sources.js';
import { splitVariableName } from '../../../model/variables/names.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import type { VariableFinding } from '../../../proto/gen/swarm/v1/VariableFinding.js';
import type { StackRevision } from '../../../proto/types.js';
import type { QuestionRule } from './context.js';

const UNSET_EFFECTS: Record<VariableFinding['use'], string> = {
  password: 'would get an empty or incomplete password',
  mount_source: 'would mount another folder or volume',
  other: 'would get an empty or incomplete value',
};

/** Nobody reads the warnings of a commit, so it asks about each unset variable. */
export const findEmptyVariables: QuestionRule = ({ deploy }, { view }) => {
  if (!deploy?.sources?.findings) return [];
  const { findings, is_from_branch: isCommit } = deploy.sources;
  const unsetBefore = findDeploySources(view.stackRevisions.byStack(deploy.stack))?.unset_variables ?? [];
  return findings.unset_variables.flatMap(({ name, services, use, is_missing: isMissing }) => {
    const affected = services.filter((service) => !unsetBefore.includes(name) || !view.services.byName(service));
    if (affected.length === 0 || (use === 'other' && !isCommit)) return [];
    const effect = `${formatShortList(affected)} ${UNSET_EFFECTS[use]}`;
    const text = isMissing
      ? `${name} is not set, so ${effect}. Set it, or write \${${name}:-} if it is optional`
      : `${name} names an unset variable in its env file, so ${effect}. Set that, or write $$ for a dollar sign`;
    return createQuestion('EMPTY_VARIABLE', [name], text);
  });
};

export const findUnreadBuildVariables: QuestionRule = ({ deploy }, { view }) => {
  if (!deploy?.sources?.findings) return [];
  const asked = findDeploySources(view.stackRevisions.byStack(deploy.stack))?.build_variables ?? [];
  const findings = deploy.sources.findings.build_variables.filter(({ name }) => !asked.includes(name));
  return [...Map.groupBy(findings, ({ name }) => splitVariableName(name).file)].map(([file, variables]) => {
    const names = variables.map(({ name }) => name);
    const keys = formatShortList(names.map((name) => splitVariableName(name).key));
    const builds = formatShortList([...new Set(variables.flatMap(({ services }) => services))]);
    const text = `the build of ${builds} copies the folder of ${file}, but gets no stored value of ${keys} that way. Pass what it needs by "build.args" and ARG, or list ${basename(file)} in .dockerignore if it needs none`;
    return createQuestion('BUILD_VARIABLE', names, text);
  });
};

export const findRereadValues: QuestionRule = ({ deploy }) =>
  deploy?.sources?.findings?.reread_values.map((text) => createQuestion('ENV_FILE_SYNTAX', [deploy.stack], text)) ?? [];

/** An edit of an env file is meant. A value that changes because its source is gone is most likely not. */
export const findChangedVariables: QuestionRule = ({ deploy }, { view }) => {
  const next = deploy?.sources;
  if (!deploy || !next?.findings) return [];
  const history = view.stackRevisions.byStack(deploy.stack);
  return next.findings.changed_variables.flatMap((variable) => {
    const { name, services, is_missing: isMissing } = variable;
    const origin = findLostOrigin(variable, history, next);
    if (origin === undefined) return [];
    const change = isMissing ? 'is not set now' : 'has another value now';
    const text = `${name} came from ${origin}, and ${change}, which changes ${formatShortList(services)}. "swarm stack env set" keeps a value in the cluster`;
    return createQuestion('CHANGED_VARIABLE', [name], text);
  });
};

/** Returns where the last deploy got the variable from, or undefined if this deploy has that source too. */
function findLostOrigin(
  { name, is_missing: isMissing }: VariableFinding,
  history: readonly StackRevision[],
  next: DeploySources,
): string | undefined {
  const last = findDeploySources(history);
  const unknown = 'the machine of the last deploy';
  if (!last) return isMissing ? unknown : undefined;
  if (last.shell_variables.includes(name)) return last.is_from_web_ui ? 'the last deploy' : 'the shell';
  // A revision that names no variables of its shell is older, and any of them may come from there.
  const possible = last.variables.filter(
    (source) => source !== STORED_VARIABLES_SOURCE && (source !== SHELL_SOURCE || last.shell_variables.length === 0),
  );
  const lost = possible.filter((source) => !next.variables.includes(source));
  if (lost.length > 0) return lost.map((source) => (source === SHELL_SOURCE ? 'the shell' : source)).join(' or ');
  // An upload keeps the names of the last deploy's sources, whichever files it has.
  if (next.is_from_web_ui) return isMissing ? unknown : undefined;
  return next.is_from_branch && !wasCommitted(last, history) ? unknown : undefined;
}

/** Whether the env files of a deploy were those of a commit. Otherwise a branch may have other ones of the same names. */
const wasCommitted = (last: DeploySources, history: readonly StackRevision[]): boolean =>
  last.is_from_branch ||
  history.some(({ sources, commit }) => sources?.definition_id === last.definition_id && commit?.is_modified === false);
