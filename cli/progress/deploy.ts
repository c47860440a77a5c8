import { encodeDowntimes } from '../../model/disruption/format.js';
import type { DeployProgress, DeployReporter } from '../../client/context.js';
import { formatDeployProgress, type DeployProgressLine } from '../../client/stack/progress-lines.js';
import { adoptWarnings } from '../../model/warnings/warning.js';
import type { App } from '../app.js';
import { printWarning } from '../render/warning.js';

/**
 * Returns a function that prints the progress of a stack deploy: its changes on stdout, and everything else on stderr.
 * With `isBrief`, omits ids and unchanged objects.
 *
 * Two kinds of progress event also go into the command's JSON result. 'orphans' lists the services that the stack files
 * no longer define. 'checked' means that the managers have checked the plan, and has the downtimes that they predict.
 */
export function createProgressPrinter({ io, result }: App, { isBrief = false } = {}): DeployReporter {
  return (progress) => {
    if (progress.type === 'orphans') result.add({ orphans: progress.services });
    if (progress.type === 'checked') result.add(encodeDowntimes(progress.downtimes));
    if (progress.type === 'rehearsed')
      result.add({ rehearsal: { downtime_seconds: Math.ceil(progress.gate.expected_downtime / 1e9) } });
    for (const { kind, text } of isBrief ? formatBriefLines(progress) : formatDeployProgress(progress)) {
      if (kind === 'warning') result.addWarnings([text]);
      if (kind === 'step') io.out(`${text}\n`);
      else if (kind === 'warning') for (const warning of adoptWarnings([text])) printWarning(io, warning);
      else io.err(`${text}\n`);
    }
  };
}

/**
 * A step is the change of one object. An unchanged service is still shown if its step reports on the local files that
 * the deploy uploads for it to mount (`files`).
 */
function formatBriefLines(progress: DeployProgress): DeployProgressLine[] {
  if (progress.type !== 'step') return formatDeployProgress(progress);
  const { step } = progress;
  return step.action === 'unchanged' && !step.files
    ? []
    : formatDeployProgress({ type: 'step', step: { ...step, id: null } });
}
