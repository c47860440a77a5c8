import { makePlan, type Planned } from '../../../stackfiles/deploy/make-plan.js';
import { outlookOf } from '../../../stackfiles/deploy/outlook.js';
import { planJson, renderPlan } from '../../../stackfiles/plan/format.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { addResultFormat } from '../../flags/scripting.js';
import { printProgress } from '../../progress/deploy.js';
import type { AddCommand } from '../shared.js';
import { STACK_OPERAND } from './load.js';
import { addPlanOptions, addDetailOptions, type PlanFormat, type PlanOptions } from './options.js';
import { readRequest } from './request.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', STACK_OPERAND);
  addPlanOptions(command, {
    build: 'Build the images of services with "build" on this machine, but do not send them',
    prune: 'Also show what a deploy with --prune would remove',
    registryAuth: 'Look up images with your login to their registry',
  });
  addResultFormat(addDetailOptions(command), app).addHelpText(
    'after',
    '\nExample: what would a deploy do, and which tasks would it restart?\n  swarm stack plan -c shop.yml shop',
  );
  command.action(
    app.action<PlanOptions>(async ([operand], options) => {
      const request = await readRequest(app, operand, { ...options, dryRun: true });
      await printPlan(app, await makePlan(contextOf(app), request, printProgress(app)), options);
    }),
  );
};

export async function printPlan(app: App, planned: Planned, { format, ...detail }: PlanFormat): Promise<void> {
  const outlook = await outlookOf(contextOf(app), planned);
  if (format === 'json') app.result.add({ status: 'planned', ...planJson(planned.plan, outlook) });
  else app.io.out(renderPlan(planned.plan, outlook, detail));
}
