/** Turns the findings about a service's data into questions, whose consents name the directories. Pure. */
import type { LackedData } from '../../../model/dataset/admit.js';
import type { LeftData } from '../../../model/dataset/left-data.js';
import { describeOlderData } from '../../../model/dataset/text.js';
import { formatLocation, type DataLocation } from '../../../model/directories/write-records.js';
import { readStackLabel } from '../../../model/labels.js';
import { narrowConsent } from '../../../model/questions/consent.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { bindToRevision } from '../objects/consents.js';

export type DataQuestionCode = 'OLDER_DATA' | 'EMPTY_DATA';

export function createDataQuestion(
  view: StoreView,
  code: DataQuestionCode,
  { name, labels }: ServiceSpec,
  text: string,
  directories: readonly (DataLocation | undefined)[],
): Question {
  const facts = directories.map((directory) => directory && formatLocation(directory));
  return bindToRevision(view, readStackLabel(labels), createQuestion(code, [name], text, facts));
}

export const askAboutLeftData = (view: StoreView, code: DataQuestionCode, finding: LeftData, text: string): Question =>
  createDataQuestion(view, code, finding.spec, text, [finding.left, 'mount' in finding ? finding.mount : undefined]);

/** One consent gives up all that a service lacks, so there is at most one question. */
export function askAboutLackedData(view: StoreView, spec: ServiceSpec, lacked: readonly LackedData[]): Question[] {
  if (!lacked[0]) return [];
  const directories = lacked.flatMap(({ newer, mount }) => [newer, mount]);
  const question = createDataQuestion(view, 'OLDER_DATA', spec, describeOlderData({ view }, lacked[0]), directories);
  // This consent stores no revision, but it begins an epoch.
  const epoch = view.services.byName(spec.name)?.data_epoch;
  return [{ ...question, consents: question.consents.map((consent) => narrowConsent(consent, [epoch])) }];
}
