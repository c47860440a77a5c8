/**
 * `swarm stack env ls`: lists the variables that the cluster stores for a stack. For each, `users` are the services
 * that use it, and `pending` those that keep another value until the next deploy. A "sealed" variable is secret: only
 * tasks get its value, so `value` is null here.
 */
import { parseTime, type Millis } from '../../../../lib/clock.js';
import { truncateToWidth, formatHumanDuration } from '../../../../lib/human.js';
import { stripStackPrefix } from '../../../../model/labels.js';
import { computeVariableUsage, type VariableUsage } from '../../../../model/variables/usage.js';
import { renderList, type ListColumn } from '../../../render/list.js';
import { toRawOutput } from '../../../render/escape.js';
import { getListFormat, type AddCommand } from '../../shared.js';
import { fetchStackServices } from '../load.js';
import { PROJECT_STACK_HELP, resolveStackName } from '../project-name.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', PROJECT_STACK_HELP)
    .option(
      '--format <string>',
      "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.Name}}'",
    )
    .addHelpText(
      'after',
      '\nNo command shows a sealed value. A service is "pending" if it has another value until the next deploy.',
    );
  command.action(
    app.action<{ format?: string }>(async ([operand], options) => {
      const stack = resolveStackName(app.io, operand);
      const [{ variables }, services] = await Promise.all([
        app.cluster.listStackVariables({ stack }),
        fetchStackServices(app, stack),
      ]);
      const rows = variables.map((variable) => computeVariableUsage(variable, services));
      app.io.out(toRawOutput(renderList(rows, createColumns(stack, app.io.clock.now()), getListFormat(options))));
    }),
  );
};

function createColumns(stack: string, now: Millis): ListColumn<VariableUsage>[] {
  const toShortName = (name: string): string => stripStackPrefix(stack, name);
  return [
    { key: 'Name', header: 'NAME', value: ({ name }) => name },
    {
      key: 'Value',
      header: 'VALUE',
      value: ({ value }) => value ?? '',
      cell: ({ value }) => truncateToWidth(value ?? '(sealed)', 40),
    },
    { key: 'Kind', header: 'KIND', value: ({ value }) => (value === null ? 'sealed' : 'plain'), extra: true },
    { key: 'Version', header: 'VERSION', value: ({ version }) => String(version) },
    {
      key: 'SetAt',
      header: 'SET',
      value: ({ set_at }) => set_at,
      cell: ({ set_at }) => `${formatHumanDuration(now - parseTime(set_at))} ago`,
    },
    { key: 'Author', header: 'AUTHOR', value: ({ author }) => author },
    {
      key: 'UsedBy',
      header: 'USED BY',
      value: ({ users }) => users.join(),
      cell: ({ users, pending }) =>
        [...users.map(toShortName), ...pending.map((name) => `${toShortName(name)} (pending)`)].join(', '),
    },
    { key: 'Pending', header: 'PENDING', value: ({ pending }) => pending.join(), extra: true },
  ];
}
