/** Reads from a deploy which service a new one continues, so that its write records follow a rename. Pure. */
import { continuesService } from '../../../model/directories/renames.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec, StackRevision } from '../../../proto/types.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';

export interface ProposedServices {
  /** The specifications to create, or to update if a service has the same name. */
  specs: readonly ServiceSpec[];
  remove_services: readonly string[];
}

/** A deploy has a step for each service of its file. Its revision also has the services that it did not prune. */
const listFileServices = ({ services, steps }: StackRevision): readonly ServiceSpec[] =>
  steps.length === 0 ? services : services.filter(({ name }) => steps.some(({ service }) => service === name));

export function withoutServices(view: StoreView, names: readonly string[]): StoreView {
  if (names.length === 0) return view;
  const draft = createStoreDraft(view);
  for (const name of names) draft.services.remove(view.services.byName(name)?.id ?? '');
  return draft;
}

/**
 * Returns the name of the service of an earlier file that the new one continues, and that is gone after the deploy, or
 * "". Two services of one file are never a rename.
 */
export function findFormerName(
  view: StoreView,
  spec: ServiceSpec,
  { specs, remove_services }: ProposedServices,
): string {
  if (spec.task_template.container_spec.mounts.length === 0) return '';
  const files = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '').map(listFileServices);
  const hasService = (file: readonly ServiceSpec[], name: string): boolean => file.some((each) => each.name === name);
  const filesWithSpec = [specs, ...files.filter((file) => hasService(file, spec.name))];
  const isFormer = (other: ServiceSpec): boolean =>
    (remove_services.includes(other.name) || !view.services.byName(other.name)) &&
    !filesWithSpec.some((file) => hasService(file, other.name)) &&
    continuesService(other, spec);
  return files.flat().findLast(isFormer)?.name ?? '';
}
