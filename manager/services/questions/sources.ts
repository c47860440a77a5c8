/** Asks before a deploy whose repository or files are not those that the stack came from. */
import { formatShortList } from '../../../lib/short-list.js';
import { PRE_DEPLOY_LABEL } from '../../../model/labels.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import { createQuestion } from '../../../model/questions/question.js';
import { describeRepository, isOtherRepository } from '../../../model/revision/repository.js';
import { findDeployOfService, findDeploySources } from '../../../model/revision/sources.js';
import type { StoreView } from '../../store/types.js';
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

/** Returns the files from which the service was last deployed, or undefined if the history does not tell. */
const findServiceFiles = (view: StoreView, stack: string, service: string): string[] | undefined =>
  findDeployOfService(view.stackRevisions.byStack(stack), service)?.sources?.files;

/** A file whose place another one has taken may just have a new name, unless the checkout still has it. */
export const findOmittedFiles: QuestionRule = (proposal, { view }) => {
  const { stack = '', sources } = proposal.deploy ?? {};
  if (!sources) return [];
  const omissions = listChangedServices(proposal)
    .filter((service) => view.services.byName(service))
    // The services that a commit removes have their own question.
    .filter((service) => !(sources.is_from_branch && proposal.removed.includes(service)))
    .flatMap((service) => {
      const files = findServiceFiles(view, stack, service) ?? [];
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

/** A commit prunes unasked, but only what it has deleted from the files that the service came from. */
export const findUnselectedServices: QuestionRule = ({ deploy, removed }, { view }) => {
  if (!deploy?.sources?.is_from_branch) return [];
  const { stack, sources } = deploy;
  const explain = (service: string): string | undefined => {
    if (sources.findings?.inactive_services.includes(service))
      return 'it is in no active profile. To keep it, follow with --profile';
    const files = findServiceFiles(view, stack, service);
    if (!files) return 'no known deploy has had it. To keep it, add it to the stack file';
    const omitted = files.filter((file) => !sources.files.includes(file));
    if (omitted.length === 0) return undefined;
    return `it was deployed with ${omitted.join(', ')}, which the commit's deploy does not read. To keep it, follow with -c for each file`;
  };
  return removed.flatMap((service) => {
    const spec = view.services.byName(service)?.spec;
    const reason = spec && !(PRE_DEPLOY_LABEL in spec.labels) ? explain(service) : undefined;
    return reason ? createQuestion('UNSELECTED_SERVICE', [service], `${service} would be removed: ${reason}`) : [];
  });
};
