import { knownFeatures } from '../../model/features/features.js';
import type { ListStackRevisionsRequest } from '../../proto/gen/swarm/v1/ListStackRevisionsRequest.js';
import type { StackRevision } from '../../proto/types.js';
import { checkAvailable } from '../features/levels.js';
import type { Store } from '../store/types.js';
import { shownStackRevision, stackRevisionSummary } from './redact.js';

/** Serves the users' requests for stacks. No answer shows credentials. */
export class StackApi {
  readonly #store: Store;

  constructor(options: { store: Store }) {
    this.#store = options.store;
  }

  revisions({ stack, with_services }: ListStackRevisionsRequest): StackRevision[] {
    const { view } = this.#store;
    checkAvailable(knownFeatures, view, 'Change', { stack_revision: {} });
    return view.stackRevisions.byStack(stack).map(with_services ? shownStackRevision : stackRevisionSummary);
  }
}
