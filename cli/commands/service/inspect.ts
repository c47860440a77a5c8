/** `swarm service inspect`: prints services as JSON, or with --pretty as text in which passwords are masked. */
import { maskSpec } from '../../../model/access/passwords.js';
import { makeRestartPolicy } from '../../../proto/blank.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { createShowPasswordsOption } from '../../flags/scripting.js';
import { renderInspect } from '../../render/inspect.js';
import { withDefaults, type ServiceWithDefaults } from '../../../model/json/service-defaults.js';
import { renderServicePretty } from '../../render/service-pretty.js';
import { toRawOutput } from '../../render/escape.js';
import { addInspectOptions, runForEach, listNetworks, type AddCommand } from '../shared.js';
import { listVolumes } from '../volume/records.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<service...>', 'names, ids or beginnings of ids');
  addInspectOptions(command)
    .addOption(createShowPasswordsOption())
    .action(
      app.action<{ format?: string; pretty?: boolean; showPasswords?: boolean }>(
        async (refs, { format, pretty, showPasswords }) => {
          const services: ServiceWithDefaults[] = [];
          const code = await runForEach(app, refs, async (ref) => {
            const service = await app.cluster.getService({ ref });
            services.push(
              withDefaults(
                withRestartWindow(pretty && !showPasswords ? { ...service, spec: maskSpec(service.spec) } : service),
              ),
            );
          });
          if (!pretty) app.io.out(toRawOutput(renderInspect(services, format ?? '')));
          else {
            const now = app.io.clock.now();
            const [names, volumes] = await Promise.all([
              fetchNetworkNames(app, services),
              services.length > 0 ? listVolumes(app) : [],
            ]);
            app.io.out(services.map((service) => renderServicePretty(service, now, names, volumes)).join(''));
          }
          return code;
        },
      ),
    );
};

/**
 * Always includes `.RestartPolicy.Window`, because scripts read that field of any service from this command. The Docker
 * API omits the field if it is not set.
 */
function withRestartWindow(service: Service): Service {
  const addWindow = (spec: ServiceSpec): ServiceSpec => {
    const restart_policy = { window: 0, ...(spec.task_template.restart_policy ?? makeRestartPolicy()) };
    return { ...spec, task_template: { ...spec.task_template, restart_policy } };
  };
  return {
    ...service,
    spec: addWindow(service.spec),
    previous_spec: service.previous_spec && addWindow(service.previous_spec),
  };
}

async function fetchNetworkNames(
  app: App,
  services: readonly ServiceWithDefaults[],
): Promise<ReadonlyMap<string, string>> {
  if (services.every(({ spec }) => spec.task_template.networks.length === 0)) return new Map();
  return new Map((await listNetworks(app)).map(({ id, spec }) => [id, spec.name]));
}
