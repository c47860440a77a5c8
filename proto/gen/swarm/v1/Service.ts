// Original file: proto/objects.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from '../../swarm/v1/ServiceSpec.js';
import type { UpdateStatusInput as _swarm_v1_UpdateStatusInput, UpdateStatus as _swarm_v1_UpdateStatus } from '../../swarm/v1/UpdateStatus.js';
import type { JobStatusInput as _swarm_v1_JobStatusInput, JobStatus as _swarm_v1_JobStatus } from '../../swarm/v1/JobStatus.js';
import type { EndpointInput as _swarm_v1_EndpointInput, Endpoint as _swarm_v1_Endpoint } from '../../swarm/v1/Endpoint.js';
import type { ScheduleStatusInput as _swarm_v1_ScheduleStatusInput, ScheduleStatus as _swarm_v1_ScheduleStatus } from '../../swarm/v1/ScheduleStatus.js';
import type { AutoUpdateStatusInput as _swarm_v1_AutoUpdateStatusInput, AutoUpdateStatus as _swarm_v1_AutoUpdateStatus } from '../../swarm/v1/AutoUpdateStatus.js';
import type { AutoscaleStatusInput as _swarm_v1_AutoscaleStatusInput, AutoscaleStatus as _swarm_v1_AutoscaleStatus } from '../../swarm/v1/AutoscaleStatus.js';
import type { ScaledVersionInput as _swarm_v1_ScaledVersionInput, ScaledVersion as _swarm_v1_ScaledVersion } from '../../swarm/v1/ScaledVersion.js';
import type { ConfinementInput as _swarm_v1_ConfinementInput, Confinement as _swarm_v1_Confinement } from '../../swarm/v1/Confinement.js';
import type { FormerRoutesInput as _swarm_v1_FormerRoutesInput, FormerRoutes as _swarm_v1_FormerRoutes } from '../../swarm/v1/FormerRoutes.js';
import type { PulledImageInput as _swarm_v1_PulledImageInput, PulledImage as _swarm_v1_PulledImage } from '../../swarm/v1/PulledImage.js';
import type { DataSwitchInput as _swarm_v1_DataSwitchInput, DataSwitch as _swarm_v1_DataSwitch } from '../../swarm/v1/DataSwitch.js';
import type { DatabaseMountInput as _swarm_v1_DatabaseMountInput, DatabaseMount as _swarm_v1_DatabaseMount } from '../../swarm/v1/DatabaseMount.js';
import type { FormerServiceInput as _swarm_v1_FormerServiceInput, FormerService as _swarm_v1_FormerService } from '../../swarm/v1/FormerService.js';
import type { AppUpgradeInput as _swarm_v1_AppUpgradeInput, AppUpgrade as _swarm_v1_AppUpgrade } from '../../swarm/v1/AppUpgrade.js';
import type { Long } from '@grpc/proto-loader';

export interface ServiceInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'spec'?: (_swarm_v1_ServiceSpecInput | null);
  'previous_spec'?: (_swarm_v1_ServiceSpecInput | null);
  'update_status'?: (_swarm_v1_UpdateStatusInput | null);
  'spec_version'?: (_swarm_v1_VersionInput | null);
  'job_status'?: (_swarm_v1_JobStatusInput | null);
  'endpoint'?: (_swarm_v1_EndpointInput | null);
  'reapplied'?: (boolean);
  'schedule_status'?: (_swarm_v1_ScheduleStatusInput | null);
  'auto_update_status'?: (_swarm_v1_AutoUpdateStatusInput | null);
  'autoscale_status'?: (_swarm_v1_AutoscaleStatusInput | null);
  'versions_before_runs'?: (number | string | Long)[];
  'versions_before_scaling'?: (_swarm_v1_ScaledVersionInput)[];
  'run_skipped'?: (boolean);
  'stopped'?: (boolean);
  'stack_revision'?: (number | string | Long);
  'confinement'?: (_swarm_v1_ConfinementInput | null);
  'unapproved_hosts'?: (string)[];
  'former_routes'?: (_swarm_v1_FormerRoutesInput | null);
  'pulled_images'?: (_swarm_v1_PulledImageInput)[];
  'data_epoch'?: (number | string | Long);
  'data_switch'?: (_swarm_v1_DataSwitchInput | null);
  'database_mounts'?: (_swarm_v1_DatabaseMountInput)[];
  'gives_up_no_data'?: (boolean);
  'former_services'?: (_swarm_v1_FormerServiceInput)[];
  'restored_hostnames'?: ({[key: string]: string});
  'shared_volumes'?: (string)[];
  'app_upgrade'?: (_swarm_v1_AppUpgradeInput | null);
  'former_app_upgrade'?: (_swarm_v1_AppUpgradeInput | null);
}

export interface Service {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'spec': (_swarm_v1_ServiceSpec | null);
  'previous_spec': (_swarm_v1_ServiceSpec | null);
  'update_status': (_swarm_v1_UpdateStatus | null);
  'spec_version': (_swarm_v1_Version | null);
  'job_status': (_swarm_v1_JobStatus | null);
  'endpoint': (_swarm_v1_Endpoint | null);
  'reapplied': (boolean);
  'schedule_status': (_swarm_v1_ScheduleStatus | null);
  'auto_update_status': (_swarm_v1_AutoUpdateStatus | null);
  'autoscale_status': (_swarm_v1_AutoscaleStatus | null);
  'versions_before_runs': (number)[];
  'versions_before_scaling': (_swarm_v1_ScaledVersion)[];
  'run_skipped': (boolean);
  'stopped': (boolean);
  'stack_revision': (number);
  'confinement': (_swarm_v1_Confinement | null);
  'unapproved_hosts': (string)[];
  'former_routes': (_swarm_v1_FormerRoutes | null);
  'pulled_images': (_swarm_v1_PulledImage)[];
  'data_epoch': (number);
  'data_switch': (_swarm_v1_DataSwitch | null);
  'database_mounts': (_swarm_v1_DatabaseMount)[];
  'gives_up_no_data': (boolean);
  'former_services': (_swarm_v1_FormerService)[];
  'restored_hostnames': ({[key: string]: string});
  'shared_volumes': (string)[];
  'app_upgrade': (_swarm_v1_AppUpgrade | null);
  'former_app_upgrade': (_swarm_v1_AppUpgrade | null);
}
