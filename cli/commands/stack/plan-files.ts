import type { DeployProgress } from '../../../client/context.js';
import { planDeploy, type DeployRequest, type PlannedDeploy } from '../../../client/stack/make-plan.js';
import { selectNews } from '../../../client/stack/news.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { createProgressPrinter } from '../../progress/deploy.js';
import { printFileWarnings } from './target.js';

/**
 * Reads the stack files by `buildRequest`, and plans their deploy. Their warnings are held back until it is known that
 * this is no unchanged redeploy. An error prints them too, since they may explain it.
 */
export async function planFromFiles<Request extends DeployRequest>(
  app: App,
  buildRequest: (heldWarnings: string[]) => Promise<Request>,
): Promise<{ request: Request; planned: PlannedDeploy }> {
  const heldWarnings: string[] = [];
  const events: DeployProgress[] = [];
  let planned: PlannedDeploy | undefined;
  try {
    const request = await buildRequest(heldWarnings);
    planned = await planDeploy(createClusterContext(app), request, (progress) => void events.push(progress));
    return { request, planned };
  } finally {
    if (!planned?.unchanged) printFileWarnings(app, heldWarnings);
    events
      .flatMap((progress) => (planned ? selectNews(progress, planned) : progress))
      .forEach(createProgressPrinter(app));
  }
}
