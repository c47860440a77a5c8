/** Asks a node about its volumes (a "survey"). */
import type { Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { NodeCallRequest } from '../../../model/volume/calls/calls.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import { parseNotice } from '../../../model/volume/successors.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { VolumeSurveyAnswer } from './survey-answer.js';

export type VolumeSurveyQuery = NodeCallRequest<'volume-survey'> & { names: string[] };

/** Rejects if the node does not answer in time. */
export type SurveyNodeFunction = (
  nodeId: string,
  query: VolumeSurveyQuery,
  signal: AbortSignal,
) => Promise<VolumeSurveyAnswer>;

export interface SurveyOptions {
  callNode: CallNode;
  clock: Clock;
}

/** Surveys the node, and converts its file times to this manager's clock. Throws the errors of the call. */
export async function surveyNode(
  { callNode, clock }: SurveyOptions,
  ...call: Parameters<SurveyNodeFunction>
): Promise<VolumeSurveyAnswer> {
  const [nodeId, query, signal] = call;
  const askedAt = clock.now();
  const { found, now } = await callNode(nodeId, 'volume-survey', query, { signal });
  /** Shifts each `modified` time by the difference between the two clocks. A time of 0 means unknown, and stays 0. */
  const corrected = found.map(([name, finding]): [string, VolumeFinding] => [
    name,
    {
      ...finding,
      modified: finding.modified && finding.modified + askedAt - now,
      ...(finding.notice && { notice: parseNotice(finding.notice) }),
    },
  ]);
  return { nodeId, found: new Map(corrected) };
}

export function createSurveyFunction(options: SurveyOptions): SurveyNodeFunction {
  const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
  return (nodeId, query, callerSignal) =>
    runWithTimeout(options.clock, { ms: limits.volume_survey_ms, createTimeoutError, signal: callerSignal }, (signal) =>
      surveyNode(options, nodeId, query, signal),
    );
}
