/** Finds the data that services would leave behind: for older data, or for a new directory. Pure. */
import { mapInSteps, type PausableWork } from '../../../lib/slices.js';
import { explainLeftData } from '../../../model/directories/empty-data.js';
import { explainOlderData } from '../../../model/directories/older-data-text.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import { toDataWarning } from '../../../model/warnings/data-directories.js';
import { createWarning } from '../../../model/warnings/warning.js';
import type { DataProblem } from '../../../proto/gen/swarm/v1/DataProblem.js';
import type { StoreMoment } from '../../store/types.js';
import { findLeftData, needsEmptyDataConsent } from './empty-data.js';
import type { ProposedServices } from './former-name.js';
import {
  describeUnacceptedData,
  findSwitchToOlderData,
  findUnacceptedData,
  isSwitch,
  needsConsent,
  resolveChanges,
  type ServiceChange,
} from './older-data.js';
import { describeOlderDatabase, findOlderDatabases } from './older-databases.js';

export interface SwitchRisks {
  questions: Question[];
  warnings: DataProblem[];
}

export function* findSwitchRisks(
  { view: before, now }: StoreMoment,
  proposed: ProposedServices,
): PausableWork<SwitchRisks> {
  const { view, changes } = resolveChanges(before, proposed);
  const olderData = yield* mapInSteps(changes, (change) => [
    ...findOlderMounts({ view, now }, change),
    ...(change.stored ? findOlderDatabases(before, change.stored, change.spec, proposed.specs) : []).map((database) =>
      createQuestion('OLDER_DATA', [change.spec.name], describeOlderDatabase(database)),
    ),
  ]);
  const leftData = findLeftData(before, proposed, 'user').map((finding) => {
    const text = explainLeftData(finding);
    return needsEmptyDataConsent(before, finding)
      ? createQuestion('EMPTY_DATA', [finding.spec.name], text)
      : toDataWarning(createWarning('data_may_be_left', text));
  });
  const risks = [...olderData.flat(), ...leftData];
  return { questions: risks.filter((risk) => 'code' in risk), warnings: risks.filter((risk) => 'kind' in risk) };
}

function findOlderMounts({ view, now }: StoreMoment, change: ServiceChange): (Question | DataProblem)[] {
  const { stored, spec } = change;
  if (stored && !isSwitch(change))
    return findUnacceptedData(view, stored).map((olderData) =>
      toDataWarning(createWarning('older_data_awaits_consent', describeUnacceptedData(olderData, spec))),
    );
  return findSwitchToOlderData(view, change).map((olderData) => {
    const text = explainOlderData(olderData, now);
    return needsConsent(olderData)
      ? createQuestion('OLDER_DATA', [spec.name], text)
      : toDataWarning(createWarning('older_files', text));
  });
}
