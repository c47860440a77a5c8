import { apply, type Applied } from './apply.js';
import type { Context, Report } from './context.js';
import type { Planned } from './make-plan.js';
import { outlookOf } from './outlook.js';

/**
 * Carries out a plan. The managers check the whole plan first, so that they refuse it before the first
 * change. Resolves when the changes are stored. `waitForServices` then follows the tasks.
 */
export async function deploy(context: Context, planned: Planned, report: Report): Promise<Applied> {
  const { warnings } = await outlookOf(context, planned);
  report({ type: 'checked', warnings });
  return apply(context, planned, report);
}
