/** `swarm stack plan`: prints what a deploy of the stack files would create, update and remove, and changes nothing. */
import { planDeploy, type PlannedDeploy } from '../../../client/stack/make-plan.js';
import { predictPlanImpact } from '../../../client/stack/impact.js';
import type { DeployOptions } from '../../../client/stack/submit-revision.js';
import { toPlanJson, renderPlan } from '../../../stackfiles/plan/format.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { addResultFormat } from '../../flags/scripting.js';
import { createProgressPrinter } from '../../progress/deploy.js';
import type { AddCommand } from '../shared.js';
import { STACK_OPERAND_HELP } from './load.js';
import { addPlanOptions, addDetailOptions, type PlanFormatFlags, type StackPlanFlags } from './options.js';
import { buildDeployRequest } from './request.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', STACK_OPERAND_HELP);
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
    app.action<StackPlanFlags>(async ([operand], options) => {
      const request = await buildDeployRequest(app, operand, { ...options, dryRun: true });
      await printPlan(app, await planDeploy(createClusterContext(app), request, createProgressPrinter(app)), options);
    }),
  );
};

export async function printPlan(
  app: App,
  planned: PlannedDeploy,
  { format, ...detail }: PlanFormatFlags & DeployOptions,
): Promise<void> {
  const impact = await predictPlanImpact(createClusterContext(app), planned, detail);
  if (format === 'json') app.result.add({ status: 'planned', ...toPlanJson(planned.plan, impact, detail) });
  else app.io.out(renderPlan(planned.plan, impact, detail));
}
