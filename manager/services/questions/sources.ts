/** Asks before a deploy whose repository or files are not those that the stack came from. */
import { formatShortList } from '../../../lib/short-list.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import { createQuestion } from '../../../model/questions/question.js';
import { describeRepository, isOtherRepository } from '../../../model/revision/repository.js';
import { findServiceFiles, findDeploySources } from '../../../model/revision/sources.js';
import type { QuestionRule } from './context.js';

const listChangedServices = ({ deploy }: ChangeProposal): string[] => deploy?.sources?.findings?.changed_services ?? [];

/** Deploys from outside a repository, as in the web UI, do not make the stack forget its last one. */
export const findOtherRepository: QuestionRule = (proposal, { view }) => {
  const { stack = '', sources } = proposal.deploy ?? {};
  const history = view.stackRevisions.byStack(stack);
  const last =
    findDeploySources(history)?.repository ??
    history.findLast((revision) => revision.sources?.repository)?.sources?.repository;
  const next = sources?.repository;
  if (!last || !next || !isOtherRepository(last, next) || listChangedServices(proposal).length === 0) return [];
  const text =
    `stack ${stack} was deployed from the git repository ${describeRepository(last)}, but this deploy is from the repository ${describeRepository(next)}. ` +
    'It replaces the services of the same names, and gets their volumes. If this is another project, give it another stack name';
  return [createQuestion('OTHER_REPOSITORY', [stack], text)];
};

export const findReplacedEdit: QuestionRule = ({ deploy }) => {
  const text = deploy?.sources?.findings?.replaced_edit;
  return deploy && text ? [createQuestion('REPLACED_EDIT', [deploy.stack], text, [])] : [];
};

/** A file whose place another one has taken may just have a new name, unless the checkout still has it. */
export const findOmittedFiles: QuestionRule = (proposal, { view }) => {
  const { stack = '', sources } = proposal.deploy ?? {};
  if (!sources) return [];
  const omissions = listChangedServices(proposal)
    .filter((service) => view.services.byName(service))
    .flatMap((service) => {
      const files = findServiceFiles(view.stackRevisions.byStack(stack), service) ?? [];
      const hasNewFile = sources.files.some((file) => !files.includes(file));
      return files
        .filter((file) => !sources.files.includes(file))
        .filter((file) => !hasNewFile || sources.findings?.unread_files.includes(file))
        .map((file) => ({ file, service }));
    });
  return [...Map.groupBy(omissions, ({ file }) => file)].map(([file, group]) =>
    createQuestion(
      'OMITTED_FILE',
      [file],
      `this deploy leaves out ${file}, and so changes or removes ${formatShortList(group.map(({ service }) => service))}. It reads only ${sources.files.join(', ')}`,
    ),
  );
};
