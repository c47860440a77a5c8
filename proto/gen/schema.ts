// The .proto files as protobufjs reads them.
export const schema: object = {
 "nested": {
  "swarm": {
   "nested": {
    "v1": {
     "nested": {
      "ServiceSpec": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "task_template": {
         "type": "TaskSpec",
         "id": 3
        },
        "mode": {
         "type": "ServiceMode",
         "id": 4
        },
        "update_config": {
         "type": "UpdateConfig",
         "id": 5
        },
        "rollback_config": {
         "type": "UpdateConfig",
         "id": 6
        },
        "endpoint_spec": {
         "type": "EndpointSpec",
         "id": 8
        },
        "depends_on": {
         "rule": "repeated",
         "type": "ServiceDependency",
         "id": 9
        },
        "rebalance": {
         "type": "Rebalance",
         "id": 10
        },
        "networks_beside": {
         "type": "bool",
         "id": 11
        },
        "schedule": {
         "type": "string",
         "id": 12
        },
        "auto_update": {
         "type": "string",
         "id": 13
        },
        "autoscale": {
         "type": "Autoscale",
         "id": 14
        },
        "sticky": {
         "type": "bool",
         "id": 15
        },
        "volumes": {
         "rule": "repeated",
         "type": "VolumePolicy",
         "id": 16
        },
        "canary": {
         "type": "Canary",
         "id": 17
        },
        "routes": {
         "rule": "repeated",
         "type": "Route",
         "id": 18
        },
        "keep_logs_off": {
         "type": "bool",
         "id": 19
        },
        "stack_backup": {
         "type": "StackBackupPolicy",
         "id": 20
        }
       }
      },
      "EndpointSpec": {
       "fields": {
        "mode": {
         "type": "Mode",
         "id": 1
        },
        "ports": {
         "rule": "repeated",
         "type": "PortConfig",
         "id": 2
        }
       },
       "nested": {
        "Mode": {
         "values": {
          "vip": 0,
          "dnsrr": 1
         }
        }
       }
      },
      "PortConfig": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "protocol": {
         "type": "Protocol",
         "id": 2
        },
        "target_port": {
         "type": "uint32",
         "id": 3
        },
        "published_port": {
         "type": "uint32",
         "id": 4
        },
        "publish_mode": {
         "type": "PublishMode",
         "id": 5
        },
        "host_ip": {
         "type": "string",
         "id": 6
        }
       },
       "nested": {
        "Protocol": {
         "values": {
          "tcp": 0,
          "udp": 1,
          "sctp": 2
         }
        },
        "PublishMode": {
         "values": {
          "ingress": 0,
          "host": 1
         }
        }
       }
      },
      "Endpoint": {
       "fields": {
        "ports": {
         "rule": "repeated",
         "type": "PortConfig",
         "id": 1
        },
        "virtual_ips": {
         "rule": "repeated",
         "type": "EndpointVirtualIp",
         "id": 2
        }
       }
      },
      "EndpointVirtualIp": {
       "fields": {
        "network_id": {
         "type": "string",
         "id": 1
        },
        "addr": {
         "type": "string",
         "id": 2
        }
       }
      },
      "TaskSpec": {
       "fields": {
        "container_spec": {
         "type": "ContainerSpec",
         "id": 1
        },
        "resources": {
         "type": "ResourceRequirements",
         "id": 2
        },
        "restart_policy": {
         "type": "RestartPolicy",
         "id": 3
        },
        "placement": {
         "type": "Placement",
         "id": 4
        },
        "force_update": {
         "type": "uint64",
         "id": 5
        },
        "log_driver": {
         "type": "Driver",
         "id": 6
        },
        "networks": {
         "rule": "repeated",
         "type": "NetworkAttachmentConfig",
         "id": 7
        },
        "ready": {
         "type": "ReadyCheck",
         "id": 8
        },
        "network_owner": {
         "type": "string",
         "id": 9
        }
       }
      },
      "OwnerTask": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "node_id": {
         "type": "string",
         "id": 2
        }
       }
      },
      "ReadyCheck": {
       "fields": {
        "path": {
         "type": "string",
         "id": 1
        },
        "port": {
         "type": "uint64",
         "id": 2
        },
        "command": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "interval": {
         "type": "int64",
         "id": 4
        },
        "timeout": {
         "type": "int64",
         "id": 5
        },
        "retries": {
         "type": "uint64",
         "id": 6
        },
        "start_period": {
         "type": "int64",
         "id": 7
        }
       }
      },
      "NetworkAttachmentConfig": {
       "fields": {
        "target": {
         "type": "string",
         "id": 1
        },
        "aliases": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "driver_opts": {
         "keyType": "string",
         "type": "string",
         "id": 3
        }
       }
      },
      "ResourceRequirements": {
       "oneofs": {
        "_swap_bytes": {
         "oneof": [
          "swap_bytes"
         ]
        },
        "_memory_swappiness": {
         "oneof": [
          "memory_swappiness"
         ]
        }
       },
       "fields": {
        "limits": {
         "type": "Resources",
         "id": 1
        },
        "reservations": {
         "type": "Resources",
         "id": 2
        },
        "swap_bytes": {
         "type": "int64",
         "id": 3,
         "options": {
          "proto3_optional": true
         }
        },
        "memory_swappiness": {
         "type": "int64",
         "id": 4,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "Resources": {
       "fields": {
        "nano_cpus": {
         "type": "int64",
         "id": 1
        },
        "memory_bytes": {
         "type": "int64",
         "id": 2
        },
        "pids": {
         "type": "int64",
         "id": 3
        },
        "generic_resources": {
         "rule": "repeated",
         "type": "GenericResource",
         "id": 4
        }
       }
      },
      "GenericResource": {
       "oneofs": {
        "resource": {
         "oneof": [
          "named_resource_spec",
          "discrete_resource_spec"
         ]
        }
       },
       "fields": {
        "named_resource_spec": {
         "type": "NamedGenericResource",
         "id": 1
        },
        "discrete_resource_spec": {
         "type": "DiscreteGenericResource",
         "id": 2
        }
       }
      },
      "NamedGenericResource": {
       "fields": {
        "kind": {
         "type": "string",
         "id": 1
        },
        "value": {
         "type": "string",
         "id": 2
        }
       }
      },
      "DiscreteGenericResource": {
       "fields": {
        "kind": {
         "type": "string",
         "id": 1
        },
        "value": {
         "type": "int64",
         "id": 2
        }
       }
      },
      "RestartPolicy": {
       "oneofs": {
        "_delay": {
         "oneof": [
          "delay"
         ]
        },
        "_window": {
         "oneof": [
          "window"
         ]
        }
       },
       "fields": {
        "condition": {
         "type": "Condition",
         "id": 1
        },
        "delay": {
         "type": "int64",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        },
        "max_attempts": {
         "type": "uint64",
         "id": 3
        },
        "window": {
         "type": "int64",
         "id": 4,
         "options": {
          "proto3_optional": true
         }
        }
       },
       "nested": {
        "Condition": {
         "values": {
          "any": 0,
          "none": 1,
          "on_failure": 2
         }
        }
       }
      },
      "Placement": {
       "fields": {
        "constraints": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "preferences": {
         "rule": "repeated",
         "type": "PlacementPreference",
         "id": 2
        },
        "max_replicas": {
         "type": "uint64",
         "id": 3
        },
        "platforms": {
         "rule": "repeated",
         "type": "Platform",
         "id": 4
        }
       }
      },
      "PlacementPreference": {
       "fields": {
        "spread": {
         "type": "SpreadOver",
         "id": 1
        }
       }
      },
      "SpreadOver": {
       "fields": {
        "spread_descriptor": {
         "type": "string",
         "id": 1
        }
       }
      },
      "Service": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "ServiceSpec",
         "id": 5
        },
        "previous_spec": {
         "type": "ServiceSpec",
         "id": 6
        },
        "update_status": {
         "type": "UpdateStatus",
         "id": 7
        },
        "spec_version": {
         "type": "Version",
         "id": 8
        },
        "job_status": {
         "type": "JobStatus",
         "id": 9
        },
        "endpoint": {
         "type": "Endpoint",
         "id": 10
        },
        "reapplied": {
         "type": "bool",
         "id": 11
        },
        "schedule_status": {
         "type": "ScheduleStatus",
         "id": 12
        },
        "auto_update_status": {
         "type": "AutoUpdateStatus",
         "id": 13
        },
        "autoscale_status": {
         "type": "AutoscaleStatus",
         "id": 14
        },
        "versions_before_runs": {
         "rule": "repeated",
         "type": "uint64",
         "id": 15
        },
        "versions_before_scaling": {
         "rule": "repeated",
         "type": "ScaledVersion",
         "id": 16
        },
        "zone_warning": {
         "type": "string",
         "id": 17
        },
        "run_skipped": {
         "type": "bool",
         "id": 18
        },
        "stopped": {
         "type": "bool",
         "id": 19
        },
        "stack_revision": {
         "type": "uint64",
         "id": 21
        },
        "confinement": {
         "type": "Confinement",
         "id": 22
        },
        "unapproved_hosts": {
         "rule": "repeated",
         "type": "string",
         "id": 23
        }
       }
      },
      "Confinement": {
       "fields": {
        "holder": {
         "type": "string",
         "id": 1
        },
        "volumes": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "ScaledVersion": {
       "fields": {
        "spec_version": {
         "type": "uint64",
         "id": 1
        },
        "replicas": {
         "type": "uint64",
         "id": 2
        }
       }
      },
      "JobStatus": {
       "fields": {
        "job_iteration": {
         "type": "Version",
         "id": 1
        },
        "last_execution": {
         "type": "string",
         "id": 2
        }
       }
      },
      "Task": {
       "oneofs": {
        "_stop_grace_period": {
         "oneof": [
          "stop_grace_period"
         ]
        }
       },
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "service_id": {
         "type": "string",
         "id": 5
        },
        "service_name": {
         "type": "string",
         "id": 6
        },
        "slot": {
         "type": "uint64",
         "id": 7
        },
        "node_id": {
         "type": "string",
         "id": 8
        },
        "spec": {
         "type": "TaskSpec",
         "id": 9
        },
        "spec_version": {
         "type": "Version",
         "id": 10
        },
        "ports": {
         "rule": "repeated",
         "type": "PortConfig",
         "id": 11
        },
        "status": {
         "type": "TaskStatus",
         "id": 12
        },
        "desired_state": {
         "type": "State",
         "id": 13
        },
        "start_after": {
         "type": "string",
         "id": 14
        },
        "running_since": {
         "type": "string",
         "id": 15
        },
        "job_iteration": {
         "type": "Version",
         "id": 16
        },
        "assigned_generic_resources": {
         "rule": "repeated",
         "type": "GenericResource",
         "id": 17
        },
        "relocation": {
         "type": "Relocation",
         "id": 18
        },
        "replaces": {
         "type": "string",
         "id": 19
        },
        "crashes": {
         "type": "uint64",
         "id": 20
        },
        "service_labels": {
         "keyType": "string",
         "type": "string",
         "id": 21
        },
        "ran_well": {
         "type": "bool",
         "id": 23
        },
        "stop_grace_period": {
         "type": "int64",
         "id": 24,
         "options": {
          "proto3_optional": true
         }
        },
        "data_node_id": {
         "type": "string",
         "id": 25
        },
        "follows": {
         "type": "string",
         "id": 26
        },
        "expected_volumes": {
         "rule": "repeated",
         "type": "string",
         "id": 27
        },
        "volume_marks": {
         "keyType": "string",
         "type": "string",
         "id": 33
        },
        "excused": {
         "type": "bool",
         "id": 28
        },
        "not_ready_since": {
         "type": "string",
         "id": 31
        },
        "canary": {
         "type": "bool",
         "id": 29
        },
        "networks": {
         "rule": "repeated",
         "type": "NetworkAttachment",
         "id": 22
        },
        "confinement": {
         "type": "Confinement",
         "id": 34
        },
        "route_ports": {
         "rule": "repeated",
         "type": "uint32",
         "id": 32
        },
        "run": {
         "type": "Run",
         "id": 35
        },
        "owner_task": {
         "type": "OwnerTask",
         "id": 36
        },
        "extra_start_time": {
         "type": "int64",
         "id": 45
        },
        "move_failure": {
         "type": "string",
         "id": 46
        },
        "expects_image": {
         "type": "bool",
         "id": 47
        },
        "oom_killed_at": {
         "type": "string",
         "id": 48
        },
        "quick_checks": {
         "type": "bool",
         "id": 49
        },
        "checks_ports": {
         "type": "bool",
         "id": 50
        }
       },
       "nested": {
        "State": {
         "values": {
          "new": 0,
          "pending": 64,
          "assigned": 192,
          "accepted": 256,
          "preparing": 320,
          "ready": 384,
          "starting": 448,
          "running": 512,
          "complete": 576,
          "shutdown": 640,
          "failed": 704,
          "rejected": 768,
          "remove": 800,
          "orphaned": 832
         }
        }
       }
      },
      "Run": {
       "fields": {
        "service_id": {
         "type": "string",
         "id": 1
        },
        "renewed_at": {
         "type": "string",
         "id": 2
        },
        "exclusive": {
         "type": "bool",
         "id": 3
        },
        "end_reason": {
         "type": "string",
         "id": 4
        }
       }
      },
      "NetworkAttachment": {
       "fields": {
        "network_id": {
         "type": "string",
         "id": 1
        },
        "addresses": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "aliases": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "driver_opts": {
         "keyType": "string",
         "type": "string",
         "id": 4
        }
       }
      },
      "Relocation": {
       "fields": {
        "reason": {
         "type": "string",
         "id": 1
        },
        "requested_at": {
         "type": "string",
         "id": 2
        },
        "node_id": {
         "type": "string",
         "id": 3
        }
       }
      },
      "TaskStatus": {
       "fields": {
        "timestamp": {
         "type": "string",
         "id": 1
        },
        "state": {
         "type": "Task.State",
         "id": 2
        },
        "message": {
         "type": "string",
         "id": 3
        },
        "err": {
         "type": "string",
         "id": 4
        },
        "container_status": {
         "type": "ContainerStatus",
         "id": 5
        },
        "port_status": {
         "rule": "repeated",
         "type": "PortConfig",
         "id": 6
        },
        "withdrawn": {
         "type": "bool",
         "id": 7
        },
        "unheard": {
         "type": "bool",
         "id": 8
        },
        "final": {
         "type": "bool",
         "id": 9
        },
        "warning": {
         "type": "string",
         "id": 10
        },
        "reason_code": {
         "type": "string",
         "id": 11
        },
        "awaited_services": {
         "rule": "repeated",
         "type": "string",
         "id": 12
        },
        "not_ready": {
         "type": "bool",
         "id": 13
        },
        "driver_volumes": {
         "rule": "repeated",
         "type": "string",
         "id": 14
        },
        "written_volumes": {
         "rule": "repeated",
         "type": "string",
         "id": 25
        },
        "start_overrun": {
         "type": "int64",
         "id": 20
        },
        "oom_kills": {
         "type": "uint32",
         "id": 26
        },
        "unconfirmed": {
         "type": "bool",
         "id": 27
        },
        "head_start": {
         "type": "int64",
         "id": 28
        },
        "passed_quick_checks": {
         "type": "bool",
         "id": 29
        },
        "awaits_port": {
         "type": "bool",
         "id": 30
        }
       }
      },
      "NodeSpec": {
       "oneofs": {
        "_down_after": {
         "oneof": [
          "down_after"
         ]
        }
       },
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "role": {
         "type": "Role",
         "id": 3
        },
        "availability": {
         "type": "Availability",
         "id": 4
        },
        "drain_deadline": {
         "type": "string",
         "id": 5
        },
        "former_manager": {
         "type": "bool",
         "id": 6
        },
        "down_after": {
         "type": "int64",
         "id": 40,
         "options": {
          "proto3_optional": true
         }
        }
       },
       "nested": {
        "Role": {
         "values": {
          "worker": 0,
          "manager": 1
         }
        },
        "Availability": {
         "values": {
          "active": 0,
          "pause": 1,
          "drain": 2
         }
        }
       }
      },
      "Node": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "NodeSpec",
         "id": 5
        },
        "description": {
         "type": "NodeDescription",
         "id": 6
        },
        "status": {
         "type": "NodeStatus",
         "id": 7
        },
        "manager_status": {
         "type": "ManagerStatus",
         "id": 8
        },
        "certificate": {
         "type": "NodeCertificate",
         "id": 9
        },
        "attachments": {
         "rule": "repeated",
         "type": "NetworkAttachment",
         "id": 10
        },
        "attached": {
         "rule": "repeated",
         "type": "AttachedContainer",
         "id": 11
        },
        "spec_version": {
         "type": "Version",
         "id": 12
        },
        "images": {
         "rule": "repeated",
         "type": "NodeImage",
         "id": 13
        },
        "reboot": {
         "type": "Reboot",
         "id": 14
        },
        "host_paths": {
         "rule": "repeated",
         "type": "HostPath",
         "id": 15
        }
       }
      },
      "Reboot": {
       "fields": {
        "state": {
         "type": "State",
         "id": 1
        },
        "waits_for": {
         "type": "string",
         "id": 2
        },
        "until": {
         "type": "string",
         "id": 3
        },
        "boot_id": {
         "type": "string",
         "id": 4
        },
        "services": {
         "keyType": "string",
         "type": "uint32",
         "id": 5
        },
        "had_proxy": {
         "type": "bool",
         "id": 6
        }
       },
       "nested": {
        "State": {
         "values": {
          "preparing": 0,
          "prepared": 1,
          "booted": 2
         }
        }
       }
      },
      "AttachedContainer": {
       "fields": {
        "network_id": {
         "type": "string",
         "id": 1
        },
        "container_id": {
         "type": "string",
         "id": 2
        },
        "name": {
         "type": "string",
         "id": 3
        },
        "addresses": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "mac": {
         "type": "string",
         "id": 5
        },
        "aliases": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        }
       }
      },
      "HostSubnet": {
       "fields": {
        "subnet": {
         "type": "string",
         "id": 1
        },
        "device": {
         "type": "string",
         "id": 2
        },
        "kind": {
         "type": "Kind",
         "id": 3
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "routed": 0,
          "connected": 1,
          "contacted": 2,
          "overlay": 3
         }
        }
       }
      },
      "NodeDescription": {
       "fields": {
        "hostname": {
         "type": "string",
         "id": 1
        },
        "platform": {
         "type": "Platform",
         "id": 2
        },
        "resources": {
         "type": "Resources",
         "id": 3
        },
        "engine": {
         "type": "EngineDescription",
         "id": 4
        },
        "allowed": {
         "rule": "repeated",
         "type": "string",
         "id": 5
        },
        "data_path_addr": {
         "type": "string",
         "id": 6
        },
        "host_subnets": {
         "rule": "repeated",
         "type": "HostSubnet",
         "id": 40
        },
        "tls_info": {
         "type": "TlsInfo",
         "id": 8
        },
        "shortcomings": {
         "rule": "repeated",
         "type": "string",
         "id": 9
        },
        "notice": {
         "type": "string",
         "id": 10
        },
        "tunnels": {
         "type": "bool",
         "id": 11
        },
        "wireguard_key": {
         "type": "string",
         "id": 12
        },
        "swarm_version": {
         "type": "string",
         "id": 13
        },
        "network_problem": {
         "type": "string",
         "id": 14
        },
        "encryption_problem": {
         "type": "string",
         "id": 15
        },
        "docker_api": {
         "type": "string",
         "id": 16
        },
        "feature_level": {
         "type": "uint32",
         "id": 17
        },
        "emulation": {
         "type": "Emulation",
         "id": 18
        },
        "page": {
         "type": "string",
         "id": 19
        },
        "proxy": {
         "type": "ProxyStatus",
         "id": 20
        },
        "data_path_mtu": {
         "type": "uint32",
         "id": 51
        },
        "paths": {
         "type": "PathStatus",
         "id": 50
        },
        "listeners": {
         "rule": "repeated",
         "type": "OwnListener",
         "id": 21
        },
        "boot_id": {
         "type": "string",
         "id": 22
        },
        "encryption": {
         "type": "EncryptionStatus",
         "id": 30
        }
       },
       "reserved": [
        [
         7,
         7
        ]
       ]
      },
      "OwnListener": {
       "fields": {
        "flag": {
         "type": "string",
         "id": 1
        },
        "address": {
         "type": "string",
         "id": 2
        },
        "port": {
         "type": "uint32",
         "id": 3
        }
       }
      },
      "Emulation": {
       "fields": {
        "architectures": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "TlsInfo": {
       "fields": {
        "issuer": {
         "type": "string",
         "id": 1
        },
        "roots": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "Platform": {
       "fields": {
        "architecture": {
         "type": "string",
         "id": 1
        },
        "os": {
         "type": "string",
         "id": 2
        }
       }
      },
      "EngineDescription": {
       "fields": {
        "engine_version": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "plugins": {
         "rule": "repeated",
         "type": "PluginDescription",
         "id": 3
        }
       }
      },
      "PluginDescription": {
       "fields": {
        "type": {
         "type": "string",
         "id": 1
        },
        "name": {
         "type": "string",
         "id": 2
        }
       }
      },
      "NodeStatus": {
       "fields": {
        "state": {
         "type": "State",
         "id": 1
        },
        "message": {
         "type": "string",
         "id": 2
        },
        "addr": {
         "type": "string",
         "id": 3
        },
        "down_since": {
         "type": "string",
         "id": 4
        },
        "has_left": {
         "type": "bool",
         "id": 5
        },
        "reason_code": {
         "type": "string",
         "id": 6
        }
       },
       "nested": {
        "State": {
         "values": {
          "unknown": 0,
          "down": 1,
          "ready": 2,
          "disconnected": 3
         }
        }
       }
      },
      "ManagerStatus": {
       "fields": {
        "leader": {
         "type": "bool",
         "id": 1
        },
        "reachability": {
         "type": "Reachability",
         "id": 2
        },
        "addr": {
         "type": "string",
         "id": 3
        }
       },
       "nested": {
        "Reachability": {
         "values": {
          "unknown": 0,
          "unreachable": 1,
          "reachable": 2
         }
        }
       }
      },
      "NodeCertificate": {
       "fields": {
        "role": {
         "type": "NodeSpec.Role",
         "id": 1
        },
        "certificate": {
         "type": "bytes",
         "id": 2
        },
        "not_after": {
         "type": "string",
         "id": 3
        }
       }
      },
      "ClusterSpec": {
       "oneofs": {
        "_task_history_retention_limit": {
         "oneof": [
          "task_history_retention_limit"
         ]
        }
       },
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "task_history_retention_limit": {
         "type": "int64",
         "id": 3,
         "options": {
          "proto3_optional": true
         }
        },
        "heartbeat_period": {
         "type": "int64",
         "id": 4
        },
        "node_cert_expiry": {
         "type": "int64",
         "id": 5
        },
        "encryption_config": {
         "type": "EncryptionConfig",
         "id": 6
        },
        "external_cas": {
         "rule": "repeated",
         "type": "ExternalCa",
         "id": 7
        },
        "raft": {
         "type": "RaftConfig",
         "id": 8
        },
        "exec_off": {
         "type": "bool",
         "id": 10
        },
        "force_rotate": {
         "type": "uint64",
         "id": 9
        },
        "on_loss": {
         "type": "VolumePolicy.OnLoss",
         "id": 11
        },
        "alert_delay": {
         "type": "int64",
         "id": 12
        },
        "proxy": {
         "type": "ProxySettings",
         "id": 13
        },
        "acme": {
         "type": "AcmeSettings",
         "id": 14
        },
        "log_retention": {
         "type": "LogRetention",
         "id": 15
        },
        "network_encryption": {
         "type": "Encryption.Mode",
         "id": 30
        }
       }
      },
      "LogRetention": {
       "fields": {
        "max_age": {
         "type": "int64",
         "id": 1
        },
        "max_bytes": {
         "type": "uint64",
         "id": 2
        },
        "off": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "RaftConfig": {
       "fields": {
        "snapshot_interval": {
         "type": "uint64",
         "id": 1
        },
        "keep_old_snapshots": {
         "type": "uint64",
         "id": 2
        },
        "log_entries_for_slow_followers": {
         "type": "uint64",
         "id": 3
        },
        "heartbeat_tick": {
         "type": "uint64",
         "id": 4
        },
        "election_tick": {
         "type": "uint64",
         "id": 5
        }
       }
      },
      "EncryptionConfig": {
       "fields": {
        "auto_lock_managers": {
         "type": "bool",
         "id": 1
        }
       }
      },
      "Cluster": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "ClusterSpec",
         "id": 5
        },
        "root_ca": {
         "type": "RootCa",
         "id": 6
        },
        "unlock_key": {
         "type": "bytes",
         "id": 7
        },
        "default_addr_pool": {
         "rule": "repeated",
         "type": "string",
         "id": 8
        },
        "subnet_size": {
         "type": "uint32",
         "id": 9
        },
        "data_path_port": {
         "type": "uint32",
         "id": 10
        },
        "ingress_made": {
         "type": "bool",
         "id": 11
        },
        "api_ca": {
         "type": "ApiCa",
         "id": 12
        },
        "feature_level": {
         "type": "uint32",
         "id": 13
        },
        "tests_paths": {
         "type": "bool",
         "id": 50
        },
        "recovered_at": {
         "type": "string",
         "id": 14
        },
        "unsurveyed_nodes": {
         "rule": "repeated",
         "type": "string",
         "id": 15
        },
        "last_outage": {
         "type": "Downtime",
         "id": 20
        },
        "log_purges": {
         "rule": "repeated",
         "type": "LogPurge",
         "id": 30
        },
        "maintenance": {
         "rule": "repeated",
         "type": "Maintenance",
         "id": 45
        },
        "lost_images": {
         "rule": "repeated",
         "type": "string",
         "id": 51
        }
       }
      },
      "LogPurge": {
       "fields": {
        "service_name": {
         "type": "string",
         "id": 1
        },
        "until": {
         "type": "string",
         "id": 2
        }
       }
      },
      "Downtime": {
       "fields": {
        "from": {
         "type": "string",
         "id": 1
        },
        "to": {
         "type": "string",
         "id": 2
        },
        "is_told": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "Encryption": {
       "fields": {},
       "nested": {
        "Mode": {
         "values": {
          "unset": 0,
          "off": 1,
          "on": 2,
          "required": 3
         }
        }
       }
      },
      "EncryptionStatus": {
       "fields": {
        "state": {
         "type": "State",
         "id": 1
        },
        "problem": {
         "type": "string",
         "id": 2
        },
        "addresses": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "plain_peers": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        }
       },
       "nested": {
        "State": {
         "values": {
          "unable": 0,
          "idle": 1,
          "ready": 2
         }
        }
       }
      },
      "Route": {
       "fields": {
        "host": {
         "type": "string",
         "id": 1
        },
        "path": {
         "type": "string",
         "id": 2
        },
        "port": {
         "type": "uint32",
         "id": 3
        },
        "protocol": {
         "type": "Protocol",
         "id": 4
        },
        "redirect": {
         "type": "string",
         "id": 5
        },
        "tls": {
         "type": "Tls",
         "id": 6
        },
        "secret_id": {
         "type": "string",
         "id": 7
        },
        "secret_name": {
         "type": "string",
         "id": 8
        },
        "from_label": {
         "type": "bool",
         "id": 9
        },
        "idle_timeout": {
         "type": "int64",
         "id": 10
        },
        "log_requests": {
         "type": "bool",
         "id": 11
        },
        "allow": {
         "rule": "repeated",
         "type": "string",
         "id": 12
        },
        "users": {
         "type": "UsersSecret",
         "id": 13
        },
        "rate": {
         "type": "RateLimit",
         "id": 14
        },
        "strip_path": {
         "type": "bool",
         "id": 15
        },
        "retry": {
         "type": "bool",
         "id": 16
        }
       },
       "nested": {
        "Protocol": {
         "values": {
          "http": 0,
          "h2c": 1
         }
        },
        "Tls": {
         "values": {
          "acme": 0,
          "internal": 1,
          "secret": 2,
          "none": 3
         }
        }
       }
      },
      "UsersSecret": {
       "fields": {
        "secret_id": {
         "type": "string",
         "id": 1
        },
        "secret_name": {
         "type": "string",
         "id": 2
        }
       }
      },
      "RateLimit": {
       "fields": {
        "requests": {
         "type": "uint32",
         "id": 1
        },
        "seconds": {
         "type": "uint32",
         "id": 2
        }
       }
      },
      "ProxySettings": {
       "fields": {
        "image": {
         "type": "string",
         "id": 1
        },
        "trusted_networks": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "AcmeSettings": {
       "fields": {
        "directory": {
         "type": "string",
         "id": 1
        },
        "ca_certificate": {
         "type": "string",
         "id": 2
        },
        "email": {
         "type": "string",
         "id": 3
        },
        "profile": {
         "type": "string",
         "id": 4
        },
        "eab_id": {
         "type": "string",
         "id": 5
        },
        "eab_key": {
         "type": "string",
         "id": 6
        }
       }
      },
      "Maintenance": {
       "fields": {
        "host": {
         "type": "string",
         "id": 1
        },
        "page": {
         "type": "string",
         "id": 2
        },
        "since": {
         "type": "string",
         "id": 3
        }
       }
      },
      "SiteCertificate": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "host": {
         "type": "string",
         "id": 5
        },
        "issued": {
         "type": "IssuedCertificate",
         "id": 6
        },
        "order": {
         "type": "CertificateOrder",
         "id": 7
        },
        "setback": {
         "type": "Setback",
         "id": 8
        },
        "obstacle": {
         "type": "string",
         "id": 9
        },
        "node_addresses": {
         "rule": "repeated",
         "type": "NodeAddress",
         "id": 10
        },
        "validations": {
         "rule": "repeated",
         "type": "Expense",
         "id": 11
        },
        "issuances": {
         "rule": "repeated",
         "type": "Expense",
         "id": 12
        },
        "proof": {
         "type": "DnsProof",
         "id": 13
        }
       }
      },
      "DnsProof": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "value": {
         "type": "string",
         "id": 2
        },
        "is_written": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "IssuedCertificate": {
       "fields": {
        "chain": {
         "type": "string",
         "id": 1
        },
        "key": {
         "type": "string",
         "id": 2
        },
        "not_before": {
         "type": "string",
         "id": 3
        },
        "not_after": {
         "type": "string",
         "id": 4
        },
        "issuer_id": {
         "type": "string",
         "id": 5
        },
        "profile": {
         "type": "string",
         "id": 6
        },
        "renew_at": {
         "type": "string",
         "id": 7
        },
        "renewal_id": {
         "type": "string",
         "id": 8
        },
        "advice_at": {
         "type": "string",
         "id": 9
        },
        "by_dns": {
         "type": "bool",
         "id": 10
        }
       }
      },
      "CertificateOrder": {
       "fields": {
        "step": {
         "type": "Step",
         "id": 1
        },
        "since": {
         "type": "string",
         "id": 2
        },
        "issuer_id": {
         "type": "string",
         "id": 3
        },
        "profile": {
         "type": "string",
         "id": 4
        },
        "key": {
         "type": "string",
         "id": 5
        },
        "replaces": {
         "type": "string",
         "id": 6
        },
        "url": {
         "type": "string",
         "id": 7
        },
        "poll_at": {
         "type": "string",
         "id": 8
        },
        "sight": {
         "type": "string",
         "id": 9
        },
        "is_accepted": {
         "type": "bool",
         "id": 10
        },
        "proof_name": {
         "type": "string",
         "id": 11
        }
       },
       "nested": {
        "Step": {
         "values": {
          "placing": 0,
          "placed": 1,
          "validating": 2,
          "finalizing": 3,
          "publishing": 4
         }
        }
       }
      },
      "Setback": {
       "fields": {
        "problem": {
         "type": "string",
         "id": 1
        },
        "count": {
         "type": "uint32",
         "id": 2
        },
        "at": {
         "type": "string",
         "id": 3
        },
        "retry_at": {
         "type": "string",
         "id": 4
        },
        "settings": {
         "type": "string",
         "id": 5
        },
        "sight": {
         "type": "string",
         "id": 6
        },
        "by_dns": {
         "type": "bool",
         "id": 7
        }
       }
      },
      "NodeAddress": {
       "fields": {
        "address": {
         "type": "string",
         "id": 1
        },
        "node_id": {
         "type": "string",
         "id": 2
        }
       }
      },
      "Expense": {
       "fields": {
        "issuer_id": {
         "type": "string",
         "id": 1
        },
        "at": {
         "type": "string",
         "id": 2
        }
       }
      },
      "Issuer": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "directory": {
         "type": "string",
         "id": 5
        },
        "key": {
         "type": "string",
         "id": 6
        },
        "thumbprint": {
         "type": "string",
         "id": 7
        },
        "root": {
         "type": "string",
         "id": 8
        },
        "account_url": {
         "type": "string",
         "id": 9
        },
        "settings": {
         "type": "string",
         "id": 10
        },
        "eab_id": {
         "type": "string",
         "id": 11
        },
        "setback": {
         "type": "Setback",
         "id": 12
        },
        "orders_paid_at": {
         "type": "string",
         "id": 13
        },
        "past_setback": {
         "type": "Setback",
         "id": 14
        }
       }
      },
      "ProxyRecord": {
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        },
        "image": {
         "type": "string",
         "id": 2
        },
        "trusted_networks": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "acme_thumbprint": {
         "type": "string",
         "id": 4
        },
        "maintenance": {
         "rule": "repeated",
         "type": "Maintenance",
         "id": 5
        }
       }
      },
      "RoutedService": {
       "oneofs": {
        "_canary_percent": {
         "oneof": [
          "canary_percent"
         ]
        }
       },
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        },
        "name": {
         "type": "string",
         "id": 2
        },
        "routes": {
         "rule": "repeated",
         "type": "Route",
         "id": 3
        },
        "sticky": {
         "type": "bool",
         "id": 4
        },
        "canary_percent": {
         "type": "uint32",
         "id": 5,
         "options": {
          "proto3_optional": true
         }
        },
        "stack": {
         "type": "string",
         "id": 6
        },
        "guarded_id": {
         "type": "string",
         "id": 7
        },
        "user_lists": {
         "rule": "repeated",
         "type": "UserList",
         "id": 8
        }
       }
      },
      "UserList": {
       "fields": {
        "secret_id": {
         "type": "string",
         "id": 1
        },
        "users": {
         "rule": "repeated",
         "type": "SiteUser",
         "id": 2
        }
       }
      },
      "SiteUser": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "hash": {
         "type": "string",
         "id": 2
        }
       }
      },
      "RouteTarget": {
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        },
        "service_id": {
         "type": "string",
         "id": 2
        },
        "address": {
         "type": "string",
         "id": 3
        },
        "port": {
         "type": "uint32",
         "id": 4
        },
        "canary": {
         "type": "bool",
         "id": 5
        }
       }
      },
      "LostTarget": {
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        }
       }
      },
      "ServedCertificate": {
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        },
        "pem": {
         "type": "string",
         "id": 2
        }
       }
      },
      "ProxyStatus": {
       "fields": {
        "state": {
         "type": "State",
         "id": 1
        },
        "problem": {
         "type": "string",
         "id": 2
        },
        "image": {
         "type": "string",
         "id": 3
        }
       },
       "nested": {
        "State": {
         "values": {
          "starting": 0,
          "serving": 1,
          "failed": 2
         }
        }
       }
      },
      "ListRoutesRequest": {
       "fields": {}
      },
      "ListRoutesResponse": {
       "fields": {
        "routes": {
         "rule": "repeated",
         "type": "RouteReport",
         "id": 1
        },
        "proxies": {
         "rule": "repeated",
         "type": "ProxyReport",
         "id": 2
        },
        "internal_root": {
         "type": "string",
         "id": 3
        },
        "maintenance": {
         "rule": "repeated",
         "type": "Maintenance",
         "id": 4
        }
       }
      },
      "RouteReport": {
       "fields": {
        "route": {
         "type": "Route",
         "id": 1
        },
        "service_id": {
         "type": "string",
         "id": 2
        },
        "service_name": {
         "type": "string",
         "id": 3
        },
        "stack": {
         "type": "string",
         "id": 4
        },
        "tasks_serving": {
         "type": "uint32",
         "id": 5
        },
        "tasks_wanted": {
         "type": "uint32",
         "id": 6
        },
        "certificate": {
         "type": "CertificateReport",
         "id": 7
        },
        "closed": {
         "type": "string",
         "id": 8
        },
        "closed_on": {
         "rule": "repeated",
         "type": "string",
         "id": 9
        },
        "dns_advice": {
         "type": "string",
         "id": 10
        }
       }
      },
      "CertificateReport": {
       "fields": {
        "state": {
         "type": "State",
         "id": 1
        },
        "issuer": {
         "type": "string",
         "id": 2
        },
        "not_after": {
         "type": "string",
         "id": 3
        },
        "problem": {
         "type": "string",
         "id": 4
        },
        "next_attempt": {
         "type": "string",
         "id": 5
        }
       },
       "nested": {
        "State": {
         "values": {
          "pending": 0,
          "valid": 1,
          "overdue": 2,
          "expired": 3
         }
        }
       }
      },
      "ProxyReport": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "node_name": {
         "type": "string",
         "id": 2
        },
        "addr": {
         "type": "string",
         "id": 3
        },
        "status": {
         "type": "ProxyStatus",
         "id": 4
        },
        "absence": {
         "type": "string",
         "id": 5
        }
       }
      },
      "SetMaintenanceRequest": {
       "fields": {
        "hosts": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "on": {
         "type": "bool",
         "id": 2
        },
        "page": {
         "type": "string",
         "id": 3
        }
       }
      },
      "SetMaintenanceResponse": {
       "fields": {}
      },
      "Version": {
       "fields": {
        "index": {
         "type": "uint64",
         "id": 1
        }
       }
      },
      "ExternalCa": {
       "fields": {
        "protocol": {
         "type": "Protocol",
         "id": 1
        },
        "url": {
         "type": "string",
         "id": 2
        },
        "options": {
         "keyType": "string",
         "type": "string",
         "id": 3
        },
        "ca_cert": {
         "type": "bytes",
         "id": 4
        }
       },
       "nested": {
        "Protocol": {
         "values": {
          "cfssl": 0
         }
        }
       }
      },
      "ApiCa": {
       "fields": {
        "certificate": {
         "type": "bytes",
         "id": 1
        },
        "key": {
         "type": "bytes",
         "id": 2
        }
       }
      },
      "RootCa": {
       "fields": {
        "certificate": {
         "type": "bytes",
         "id": 1
        },
        "key": {
         "type": "bytes",
         "id": 2
        },
        "digest": {
         "type": "string",
         "id": 3
        },
        "worker_join_token": {
         "type": "string",
         "id": 4
        },
        "manager_join_token": {
         "type": "string",
         "id": 5
        },
        "rotation": {
         "type": "RootRotation",
         "id": 6
        }
       }
      },
      "RootRotation": {
       "fields": {
        "certificate": {
         "type": "bytes",
         "id": 1
        },
        "key": {
         "type": "bytes",
         "id": 2
        },
        "cross_signed": {
         "type": "bytes",
         "id": 3
        }
       }
      },
      "Volume": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "name": {
         "type": "string",
         "id": 5
        },
        "services": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        },
        "node_id": {
         "type": "string",
         "id": 7
        },
        "generation": {
         "type": "uint64",
         "id": 8
        },
        "has_data": {
         "type": "bool",
         "id": 9
        },
        "shared": {
         "type": "bool",
         "id": 10
        },
        "in_use": {
         "type": "bool",
         "id": 11
        },
        "survey": {
         "type": "Survey",
         "id": 12
        },
        "copies": {
         "rule": "repeated",
         "type": "VolumeCopy",
         "id": 13
        },
        "policy": {
         "type": "VolumePolicy",
         "id": 14
        },
        "hold": {
         "type": "VolumeHold",
         "id": 15
        },
        "operation": {
         "type": "VolumeOperation",
         "id": 16
        },
        "history": {
         "rule": "repeated",
         "type": "VolumeOperation",
         "id": 17
        },
        "backup_status": {
         "type": "BackupStatus",
         "id": 18
        },
        "mark": {
         "type": "string",
         "id": 19
        },
        "missing": {
         "type": "Missing",
         "id": 20
        },
        "awaited_nodes": {
         "rule": "repeated",
         "type": "string",
         "id": 21
        },
        "spread_services": {
         "rule": "repeated",
         "type": "string",
         "id": 22
        },
        "bypassed": {
         "type": "bool",
         "id": 23
        },
        "purposes": {
         "rule": "repeated",
         "type": "string",
         "id": 24
        },
        "stacks": {
         "rule": "repeated",
         "type": "string",
         "id": 25
        },
        "standby": {
         "type": "StandbyStatus",
         "id": 26
        }
       },
       "nested": {
        "Survey": {
         "values": {
          "done": 0,
          "due": 1,
          "after_recovery": 2
         }
        },
        "Missing": {
         "values": {
          "present": 0,
          "gone": 1,
          "replaced": 2
         }
        }
       }
      },
      "StandbyStatus": {
       "fields": {
        "generation": {
         "type": "uint64",
         "id": 1
        },
        "epoch": {
         "type": "uint64",
         "id": 2
        },
        "id": {
         "type": "string",
         "id": 3
        },
        "node_id": {
         "type": "string",
         "id": 4
        },
        "phase": {
         "type": "Phase",
         "id": 5
        },
        "clone": {
         "type": "string",
         "id": 6
        },
        "token": {
         "type": "string",
         "id": 7
        },
        "barrier": {
         "type": "string",
         "id": 8
        },
        "found_epoch": {
         "type": "uint64",
         "id": 9
        },
        "service": {
         "type": "string",
         "id": 10
        },
        "left": {
         "keyType": "string",
         "type": "string",
         "id": 11
        },
        "last_clone": {
         "type": "StandbyClone",
         "id": 16
        },
        "history": {
         "type": "string",
         "id": 17
        },
        "failed_nodes": {
         "keyType": "string",
         "type": "string",
         "id": 18
        },
        "trouble": {
         "type": "Trouble",
         "id": 19
        },
        "trouble_since": {
         "type": "string",
         "id": 20
        },
        "followed_task": {
         "type": "string",
         "id": 22
        },
        "unproven": {
         "rule": "repeated",
         "type": "string",
         "id": 23
        },
        "waits_for": {
         "type": "string",
         "id": 12
        },
        "lag_bytes": {
         "type": "uint64",
         "id": 13
        },
        "failovers": {
         "type": "uint64",
         "id": 14
        },
        "switchovers": {
         "type": "uint64",
         "id": 15
        },
        "logical_slots": {
         "rule": "repeated",
         "type": "string",
         "id": 21
        }
       },
       "nested": {
        "Phase": {
         "values": {
          "async": 0,
          "joining": 1,
          "in_sync": 2,
          "stopping": 3,
          "promoting": 4,
          "leaving": 5,
          "in_doubt": 6,
          "reclaiming": 7
         }
        },
        "Trouble": {
         "values": {
          "none": 0,
          "impossible": 1,
          "failing": 2,
          "cannot_take_over": 3,
          "error": 4
         }
        }
       }
      },
      "StandbyClone": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "node_id": {
         "type": "string",
         "id": 2
        },
        "name": {
         "type": "string",
         "id": 3
        },
        "complete_until": {
         "type": "string",
         "id": 4
        }
       }
      },
      "VolumePolicy": {
       "fields": {
        "source": {
         "type": "string",
         "id": 1
        },
        "on_loss": {
         "type": "OnLoss",
         "id": 2
        },
        "backup": {
         "type": "BackupPolicy",
         "id": 3
        },
        "shared_by_tasks": {
         "type": "bool",
         "id": 4
        },
        "standby": {
         "type": "bool",
         "id": 5
        }
       },
       "nested": {
        "OnLoss": {
         "values": {
          "inherit": 0,
          "wait": 1,
          "restore": 2,
          "empty": 3
         }
        }
       }
      },
      "BackupPolicy": {
       "fields": {
        "target": {
         "type": "string",
         "id": 1
        },
        "schedule": {
         "type": "string",
         "id": 2
        },
        "keep": {
         "type": "BackupRetention",
         "id": 3
        },
        "method": {
         "type": "Method",
         "id": 4
        },
        "service": {
         "type": "string",
         "id": 5
        },
        "dump": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        },
        "load": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        },
        "ready": {
         "rule": "repeated",
         "type": "string",
         "id": 8
        },
        "before": {
         "rule": "repeated",
         "type": "string",
         "id": 9
        },
        "after": {
         "rule": "repeated",
         "type": "string",
         "id": 10
        },
        "max_pause": {
         "type": "int64",
         "id": 11
        },
        "timeout": {
         "type": "int64",
         "id": 12
        },
        "max_log_size": {
         "type": "int64",
         "id": 13
        },
        "test_schedule": {
         "type": "string",
         "id": 14
        },
        "test_query": {
         "type": "string",
         "id": 15
        }
       },
       "nested": {
        "Method": {
         "values": {
          "unset": 0,
          "stop": 1,
          "dump": 2,
          "live": 3,
          "postgres": 4
         }
        }
       }
      },
      "StackBackupPolicy": {
       "fields": {
        "target": {
         "type": "string",
         "id": 1
        },
        "schedule": {
         "type": "string",
         "id": 2
        },
        "keep": {
         "type": "BackupRetention",
         "id": 3
        },
        "max_pause": {
         "type": "int64",
         "id": 4
        },
        "timeout": {
         "type": "int64",
         "id": 5
        },
        "test_schedule": {
         "type": "string",
         "id": 6
        },
        "excluded": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        }
       }
      },
      "BackupRetention": {
       "fields": {
        "last": {
         "type": "uint32",
         "id": 1
        },
        "hourly": {
         "type": "uint32",
         "id": 2
        },
        "daily": {
         "type": "uint32",
         "id": 3
        },
        "weekly": {
         "type": "uint32",
         "id": 4
        },
        "monthly": {
         "type": "uint32",
         "id": 5
        },
        "yearly": {
         "type": "uint32",
         "id": 6
        }
       }
      },
      "VolumeCopy": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "state": {
         "type": "State",
         "id": 2
        },
        "since": {
         "type": "string",
         "id": 3
        },
        "name": {
         "type": "string",
         "id": 4
        },
        "cause": {
         "type": "Cause",
         "id": 5
        },
        "mark": {
         "type": "string",
         "id": 6
        },
        "settled_at": {
         "type": "string",
         "id": 7
        },
        "former_id": {
         "type": "string",
         "id": 8
        },
        "undated": {
         "type": "bool",
         "id": 9
        }
       },
       "nested": {
        "State": {
         "values": {
          "stale": 0,
          "split": 1,
          "copied": 2
         }
        },
        "Cause": {
         "values": {
          "forked": 0,
          "guessed": 1,
          "lost": 2,
          "written": 3,
          "replica": 4,
          "found": 5,
          "failed_over": 6,
          "ahead": 7
         }
        }
       }
      },
      "VolumeHold": {
       "fields": {
        "since": {
         "type": "string",
         "id": 1
        },
        "max": {
         "type": "int64",
         "id": 2
        }
       }
      },
      "VolumeOperation": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "kind": {
         "type": "Kind",
         "id": 2
        },
        "state": {
         "type": "State",
         "id": 3
        },
        "requested_at": {
         "type": "string",
         "id": 4
        },
        "ended_at": {
         "type": "string",
         "id": 5
        },
        "automatic": {
         "type": "bool",
         "id": 6
        },
        "attempts": {
         "type": "uint32",
         "id": 7
        },
        "node_id": {
         "type": "string",
         "id": 8
        },
        "backup": {
         "type": "BackupChoice",
         "id": 9
        },
        "progress": {
         "type": "VolumeProgress",
         "id": 10
        },
        "message": {
         "type": "string",
         "id": 11
        },
        "paused": {
         "type": "int64",
         "id": 12
        },
        "max_pause": {
         "type": "int64",
         "id": 13
        },
        "volumes": {
         "rule": "repeated",
         "type": "string",
         "id": 14
        },
        "accept": {
         "type": "bool",
         "id": 15
        },
        "replace": {
         "type": "bool",
         "id": 16
        },
        "suspect": {
         "type": "bool",
         "id": 17
        },
        "stack": {
         "type": "string",
         "id": 18
        },
        "moment": {
         "type": "string",
         "id": 19
        },
        "bytes": {
         "type": "uint64",
         "id": 20
        },
        "promotion": {
         "type": "Promotion",
         "id": 21
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 22
        },
        "forced": {
         "type": "bool",
         "id": 23
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "move": 0,
          "backup": 1,
          "restore": 2,
          "test": 3
         }
        },
        "State": {
         "values": {
          "running": 0,
          "succeeded": 1,
          "failed": 2,
          "cancelled": 3
         }
        },
        "Promotion": {
         "values": {
          "none": 0,
          "switchover": 1,
          "failover": 2
         }
        }
       }
      },
      "BackupChoice": {
       "fields": {
        "target": {
         "type": "string",
         "id": 1
        },
        "cluster_id": {
         "type": "string",
         "id": 2
        },
        "snapshot": {
         "type": "string",
         "id": 3
        },
        "volume_id": {
         "type": "string",
         "id": 4
        },
        "at": {
         "type": "string",
         "id": 5
        },
        "allow_partial": {
         "type": "bool",
         "id": 6
        }
       }
      },
      "VolumeProgress": {
       "fields": {
        "step": {
         "type": "string",
         "id": 1
        },
        "bytes": {
         "type": "uint64",
         "id": 2
        },
        "total_bytes": {
         "type": "uint64",
         "id": 3
        },
        "expected_pause": {
         "type": "int64",
         "id": 4
        },
        "phase": {
         "type": "Phase",
         "id": 5
        }
       },
       "nested": {
        "Phase": {
         "values": {
          "working": 0,
          "searching": 1,
          "staged": 2,
          "adopting": 3
         }
        }
       }
      },
      "BackupStatus": {
       "fields": {
        "last_turn": {
         "type": "string",
         "id": 1
        },
        "last_good_at": {
         "type": "string",
         "id": 2
        },
        "last_snapshot": {
         "type": "string",
         "id": 3
        },
        "last_bytes": {
         "type": "uint64",
         "id": 4
        },
        "failure": {
         "type": "string",
         "id": 5
        },
        "checked_at": {
         "type": "string",
         "id": 6
        },
        "damage": {
         "type": "string",
         "id": 7
        },
        "tested_at": {
         "type": "string",
         "id": 8
        },
        "repository": {
         "type": "string",
         "id": 9
        },
        "restored": {
         "type": "BackupChoice",
         "id": 10
        },
        "restore_failure": {
         "type": "string",
         "id": 11
        },
        "suspect": {
         "type": "SuspectBackup",
         "id": 12
        },
        "empty_accepted": {
         "type": "bool",
         "id": 13
        },
        "archive": {
         "type": "ArchiveStatus",
         "id": 14
        },
        "test_turn": {
         "type": "string",
         "id": 15
        },
        "untested_since": {
         "type": "string",
         "id": 16
        },
        "test_failure": {
         "type": "string",
         "id": 17
        }
       }
      },
      "ArchiveStatus": {
       "fields": {
        "method": {
         "type": "BackupPolicy.Method",
         "id": 1
        },
        "service": {
         "type": "string",
         "id": 2
        },
        "target": {
         "type": "string",
         "id": 3
        },
        "task_id": {
         "type": "string",
         "id": 4
        },
        "node_id": {
         "type": "string",
         "id": 5
        },
        "left_nodes": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        },
        "chain": {
         "type": "string",
         "id": 7
        },
        "began_at": {
         "type": "string",
         "id": 8
        },
        "generation": {
         "type": "uint64",
         "id": 9
        },
        "repository": {
         "type": "string",
         "id": 10
        },
        "identity": {
         "type": "string",
         "id": 11
        },
        "next_segment": {
         "type": "string",
         "id": 12
        },
        "has_base": {
         "type": "bool",
         "id": 13
        },
        "restorable_from": {
         "type": "string",
         "id": 14
        },
        "received_until": {
         "type": "string",
         "id": 15
        },
        "stored_until": {
         "type": "string",
         "id": 16
        },
        "failure": {
         "type": "string",
         "id": 17
        },
        "gap_since": {
         "type": "string",
         "id": 18
        },
        "facts": {
         "keyType": "string",
         "type": "string",
         "id": 19
        },
        "fingerprint": {
         "type": "string",
         "id": 20
        },
        "received_position": {
         "type": "string",
         "id": 21
        },
        "stored_position": {
         "type": "string",
         "id": 22
        },
        "began_because": {
         "type": "string",
         "id": 23
        },
        "replaced_at": {
         "type": "string",
         "id": 24
        },
        "replaced_system": {
         "type": "string",
         "id": 25
        }
       }
      },
      "SuspectBackup": {
       "fields": {
        "snapshot": {
         "type": "string",
         "id": 1
        },
        "began_at": {
         "type": "string",
         "id": 2
        },
        "bytes": {
         "type": "uint64",
         "id": 3
        }
       }
      },
      "BackupTarget": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "BackupTargetSpec",
         "id": 5
        },
        "managers_status": {
         "type": "BackupStatus",
         "id": 6
        },
        "password_known_to": {
         "type": "KnownTo",
         "id": 7
        },
        "recovery_keys": {
         "rule": "repeated",
         "type": "string",
         "id": 8
        }
       },
       "nested": {
        "KnownTo": {
         "values": {
          "unrecorded": 0,
          "managers": 1,
          "workers": 2
         }
        }
       }
      },
      "BackupTargetSpec": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "address": {
         "type": "string",
         "id": 2
        },
        "credentials": {
         "type": "BackupCredentials",
         "id": 3
        },
        "known_hosts": {
         "type": "string",
         "id": 4
        },
        "ca_certificate": {
         "type": "string",
         "id": 5
        },
        "region": {
         "type": "string",
         "id": 6
        },
        "image": {
         "type": "string",
         "id": 7
        },
        "managers_schedule": {
         "type": "string",
         "id": 8
        },
        "managers_keep": {
         "type": "BackupRetention",
         "id": 9
        }
       }
      },
      "BackupCredentials": {
       "fields": {
        "password": {
         "type": "string",
         "id": 1
        },
        "access_key_id": {
         "type": "string",
         "id": 2
        },
        "secret_access_key": {
         "type": "string",
         "id": 3
        },
        "ssh_key": {
         "type": "string",
         "id": 4
        }
       }
      },
      "ListVolumesRequest": {
       "fields": {}
      },
      "ListVolumesResponse": {
       "fields": {
        "volumes": {
         "rule": "repeated",
         "type": "Volume",
         "id": 1
        }
       }
      },
      "MeasureVolumesResponse": {
       "fields": {
        "bytes": {
         "keyType": "string",
         "type": "uint64",
         "id": 1
        }
       }
      },
      "UseVolumeRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "node": {
         "type": "string",
         "id": 2
        }
       }
      },
      "MoveVolumeRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "node": {
         "type": "string",
         "id": 2
        },
        "max_pause": {
         "type": "int64",
         "id": 3
        }
       }
      },
      "MovePreview": {
       "fields": {
        "to_node": {
         "type": "string",
         "id": 1
        },
        "volumes": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "tasks": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        }
       }
      },
      "VolumeOnNode": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "node": {
         "type": "string",
         "id": 2
        }
       }
      },
      "NoteVolumeCopyResponse": {
       "fields": {}
      },
      "RemoveVolumeCopyRequest": {
       "fields": {
        "copy": {
         "type": "VolumeOnNode",
         "id": 1
        },
        "force": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "RemoveVolumeCopyResponse": {
       "fields": {}
      },
      "ContainerSpec": {
       "oneofs": {
        "_stop_grace_period": {
         "oneof": [
          "stop_grace_period"
         ]
        },
        "_init": {
         "oneof": [
          "init"
         ]
        }
       },
       "fields": {
        "image": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "command": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "args": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "hostname": {
         "type": "string",
         "id": 5
        },
        "env": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        },
        "dir": {
         "type": "string",
         "id": 7
        },
        "user": {
         "type": "string",
         "id": 8
        },
        "groups": {
         "rule": "repeated",
         "type": "string",
         "id": 9
        },
        "tty": {
         "type": "bool",
         "id": 10
        },
        "open_stdin": {
         "type": "bool",
         "id": 11
        },
        "read_only": {
         "type": "bool",
         "id": 12
        },
        "mounts": {
         "rule": "repeated",
         "type": "Mount",
         "id": 13
        },
        "stop_signal": {
         "type": "string",
         "id": 14
        },
        "stop_grace_period": {
         "type": "int64",
         "id": 15,
         "options": {
          "proto3_optional": true
         }
        },
        "healthcheck": {
         "type": "HealthConfig",
         "id": 16
        },
        "init": {
         "type": "bool",
         "id": 17,
         "options": {
          "proto3_optional": true
         }
        },
        "privileges": {
         "type": "Privileges",
         "id": 18
        },
        "hosts": {
         "rule": "repeated",
         "type": "string",
         "id": 19
        },
        "dns_config": {
         "type": "DnsConfig",
         "id": 20
        },
        "secrets": {
         "rule": "repeated",
         "type": "SecretReference",
         "id": 21
        },
        "configs": {
         "rule": "repeated",
         "type": "ConfigReference",
         "id": 22
        },
        "sysctls": {
         "keyType": "string",
         "type": "string",
         "id": 23
        },
        "capability_add": {
         "rule": "repeated",
         "type": "string",
         "id": 24
        },
        "capability_drop": {
         "rule": "repeated",
         "type": "string",
         "id": 25
        },
        "ulimits": {
         "rule": "repeated",
         "type": "Ulimit",
         "id": 26
        },
        "oom_score_adj": {
         "type": "int64",
         "id": 27
        },
        "pull_options": {
         "type": "PullOptions",
         "id": 28
        },
        "privileged": {
         "type": "bool",
         "id": 40
        },
        "devices": {
         "rule": "repeated",
         "type": "DeviceMapping",
         "id": 41
        },
        "device_cgroup_rules": {
         "rule": "repeated",
         "type": "string",
         "id": 42
        },
        "device_requests": {
         "rule": "repeated",
         "type": "DeviceRequest",
         "id": 43
        },
        "pid_mode": {
         "type": "string",
         "id": 44
        },
        "ipc_mode": {
         "type": "string",
         "id": 45
        },
        "userns_mode": {
         "type": "string",
         "id": 46
        },
        "cgroupns_mode": {
         "type": "string",
         "id": 47
        },
        "domainname": {
         "type": "string",
         "id": 48
        },
        "shm_size": {
         "type": "int64",
         "id": 49
        },
        "runtime": {
         "type": "string",
         "id": 50
        },
        "storage_opt": {
         "keyType": "string",
         "type": "string",
         "id": 51
        },
        "cgroup_parent": {
         "type": "string",
         "id": 52
        },
        "annotations": {
         "keyType": "string",
         "type": "string",
         "id": 53
        },
        "never_pull": {
         "type": "bool",
         "id": 54
        },
        "project_mounts": {
         "rule": "repeated",
         "type": "ProjectMount",
         "id": 60
        }
       }
      },
      "Privileges": {
       "fields": {
        "se_linux_context": {
         "type": "SeLinuxContext",
         "id": 1
        },
        "seccomp": {
         "type": "Seccomp",
         "id": 2
        },
        "app_armor": {
         "type": "AppArmor",
         "id": 3
        },
        "no_new_privileges": {
         "type": "bool",
         "id": 4
        }
       }
      },
      "SeLinuxContext": {
       "fields": {
        "disable": {
         "type": "bool",
         "id": 1
        },
        "user": {
         "type": "string",
         "id": 2
        },
        "role": {
         "type": "string",
         "id": 3
        },
        "type": {
         "type": "string",
         "id": 4
        },
        "level": {
         "type": "string",
         "id": 5
        }
       }
      },
      "Seccomp": {
       "fields": {
        "mode": {
         "type": "Mode",
         "id": 1
        },
        "profile": {
         "type": "bytes",
         "id": 2
        }
       },
       "nested": {
        "Mode": {
         "values": {
          "seccomp_default": 0,
          "seccomp_unconfined": 1,
          "seccomp_custom": 2
         }
        }
       }
      },
      "AppArmor": {
       "fields": {
        "mode": {
         "type": "Mode",
         "id": 1
        }
       },
       "nested": {
        "Mode": {
         "values": {
          "apparmor_default": 0,
          "apparmor_disabled": 1
         }
        }
       }
      },
      "DnsConfig": {
       "fields": {
        "nameservers": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "search": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "options": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        }
       }
      },
      "Ulimit": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "soft": {
         "type": "int64",
         "id": 2
        },
        "hard": {
         "type": "int64",
         "id": 3
        }
       }
      },
      "DeviceMapping": {
       "fields": {
        "path_on_host": {
         "type": "string",
         "id": 1
        },
        "path_in_container": {
         "type": "string",
         "id": 2
        },
        "cgroup_permissions": {
         "type": "string",
         "id": 3
        }
       }
      },
      "DeviceRequest": {
       "fields": {
        "driver": {
         "type": "string",
         "id": 1
        },
        "count": {
         "type": "int64",
         "id": 2
        },
        "device_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "capabilities": {
         "rule": "repeated",
         "type": "StringList",
         "id": 4
        },
        "options": {
         "keyType": "string",
         "type": "string",
         "id": 5
        }
       }
      },
      "StringList": {
       "fields": {
        "values": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "SecretReference": {
       "fields": {
        "file": {
         "type": "FileTarget",
         "id": 1
        },
        "secret_id": {
         "type": "string",
         "id": 2
        },
        "secret_name": {
         "type": "string",
         "id": 3
        }
       }
      },
      "ConfigReference": {
       "oneofs": {
        "target": {
         "oneof": [
          "file",
          "runtime"
         ]
        }
       },
       "fields": {
        "file": {
         "type": "FileTarget",
         "id": 1
        },
        "runtime": {
         "type": "RuntimeTarget",
         "id": 4
        },
        "config_id": {
         "type": "string",
         "id": 2
        },
        "config_name": {
         "type": "string",
         "id": 3
        }
       }
      },
      "FileTarget": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "uid": {
         "type": "string",
         "id": 2
        },
        "gid": {
         "type": "string",
         "id": 3
        },
        "mode": {
         "type": "uint32",
         "id": 4
        }
       }
      },
      "RuntimeTarget": {
       "fields": {}
      },
      "PullOptions": {
       "fields": {
        "registry_auth": {
         "type": "string",
         "id": 1
        }
       }
      },
      "Mount": {
       "fields": {
        "type": {
         "type": "Type",
         "id": 1
        },
        "source": {
         "type": "string",
         "id": 2
        },
        "target": {
         "type": "string",
         "id": 3
        },
        "read_only": {
         "type": "bool",
         "id": 4
        },
        "bind_options": {
         "type": "BindOptions",
         "id": 5
        },
        "volume_options": {
         "type": "VolumeOptions",
         "id": 6
        },
        "tmpfs_options": {
         "type": "TmpfsOptions",
         "id": 7
        },
        "consistency": {
         "type": "string",
         "id": 8
        }
       },
       "nested": {
        "Type": {
         "values": {
          "bind": 0,
          "volume": 1,
          "tmpfs": 2
         }
        }
       }
      },
      "ProjectMount": {
       "fields": {
        "path": {
         "type": "string",
         "id": 1
        },
        "digest": {
         "type": "string",
         "id": 2
        },
        "file": {
         "type": "string",
         "id": 3
        },
        "target": {
         "type": "string",
         "id": 4
        },
        "volume": {
         "type": "string",
         "id": 5
        },
        "is_data": {
         "type": "bool",
         "id": 6
        },
        "is_bound": {
         "type": "bool",
         "id": 7
        }
       }
      },
      "BindOptions": {
       "fields": {
        "propagation": {
         "type": "string",
         "id": 1
        },
        "non_recursive": {
         "type": "bool",
         "id": 2
        },
        "create_mountpoint": {
         "type": "bool",
         "id": 3
        },
        "read_only_non_recursive": {
         "type": "bool",
         "id": 4
        },
        "read_only_force_recursive": {
         "type": "bool",
         "id": 5
        }
       }
      },
      "VolumeOptions": {
       "fields": {
        "no_copy": {
         "type": "bool",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "driver_config": {
         "type": "Driver",
         "id": 3
        },
        "subpath": {
         "type": "string",
         "id": 4
        }
       }
      },
      "TmpfsOptions": {
       "fields": {
        "size_bytes": {
         "type": "int64",
         "id": 1
        },
        "mode": {
         "type": "uint32",
         "id": 2
        },
        "options": {
         "rule": "repeated",
         "type": "StringList",
         "id": 3
        }
       }
      },
      "Driver": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "options": {
         "keyType": "string",
         "type": "string",
         "id": 2
        }
       }
      },
      "HealthConfig": {
       "fields": {
        "test": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "interval": {
         "type": "int64",
         "id": 2
        },
        "timeout": {
         "type": "int64",
         "id": 3
        },
        "retries": {
         "type": "int64",
         "id": 4
        },
        "start_period": {
         "type": "int64",
         "id": 5
        },
        "start_interval": {
         "type": "int64",
         "id": 6
        }
       }
      },
      "ContainerStatus": {
       "fields": {
        "container_id": {
         "type": "string",
         "id": 1
        },
        "pid": {
         "type": "int64",
         "id": 2
        },
        "exit_code": {
         "type": "int64",
         "id": 3
        }
       }
      },
      "HostPath": {
       "fields": {
        "path": {
         "type": "string",
         "id": 1
        },
        "content": {
         "type": "Content",
         "id": 2
        },
        "shared": {
         "type": "bool",
         "id": 3
        },
        "written": {
         "type": "bool",
         "id": 4
        },
        "services": {
         "rule": "repeated",
         "type": "string",
         "id": 5
        },
        "asked_after": {
         "type": "uint64",
         "id": 6
        }
       },
       "nested": {
        "Content": {
         "values": {
          "unknown": 0,
          "missing": 1,
          "empty": 2,
          "files": 3,
          "file": 4,
          "special": 5
         }
        }
       }
      },
      "FindHostPathsRequest": {
       "fields": {
        "paths": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "FindHostPathsResponse": {
       "fields": {
        "paths": {
         "rule": "repeated",
         "type": "FoundHostPath",
         "id": 1
        },
        "unanswered_node_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "FoundHostPath": {
       "fields": {
        "path": {
         "type": "string",
         "id": 1
        },
        "node_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "NodeImage": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "obstacle": {
         "type": "string",
         "id": 2
        },
        "presence": {
         "type": "Presence",
         "id": 3
        }
       },
       "nested": {
        "Presence": {
         "values": {
          "undetermined": 0,
          "present": 1,
          "arriving": 2,
          "unobtainable": 3
         }
        }
       }
      },
      "NetworkSpec": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "driver_config": {
         "type": "Driver",
         "id": 3
        },
        "ipv6_enabled": {
         "type": "bool",
         "id": 4
        },
        "internal": {
         "type": "bool",
         "id": 5
        },
        "attachable": {
         "type": "bool",
         "id": 6
        },
        "ingress": {
         "type": "bool",
         "id": 7
        },
        "ipam": {
         "type": "IpamOptions",
         "id": 8
        },
        "extension": {
         "type": "bool",
         "id": 9
        }
       }
      },
      "IpamOptions": {
       "fields": {
        "driver": {
         "type": "Driver",
         "id": 1
        },
        "configs": {
         "rule": "repeated",
         "type": "IpamConfig",
         "id": 2
        }
       }
      },
      "IpamConfig": {
       "fields": {
        "subnet": {
         "type": "string",
         "id": 1
        },
        "ip_range": {
         "type": "string",
         "id": 2
        },
        "gateway": {
         "type": "string",
         "id": 3
        }
       }
      },
      "Network": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "NetworkSpec",
         "id": 5
        },
        "state": {
         "type": "NetworkState",
         "id": 6
        },
        "pending_delete": {
         "type": "bool",
         "id": 7
        }
       }
      },
      "NetworkState": {
       "fields": {
        "vni": {
         "type": "uint32",
         "id": 1
        },
        "ipam": {
         "rule": "repeated",
         "type": "IpamConfig",
         "id": 2
        },
        "err": {
         "type": "string",
         "id": 3
        }
       }
      },
      "PathStatus": {
       "fields": {
        "broken": {
         "rule": "repeated",
         "type": "NetworkPath",
         "id": 1
        },
        "reaches_nobody": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "NetworkPath": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "port": {
         "type": "uint32",
         "id": 2
        },
        "encrypted": {
         "type": "bool",
         "id": 3
        },
        "mtu": {
         "type": "uint32",
         "id": 4
        },
        "carried": {
         "type": "uint32",
         "id": 5
        },
        "may_lack_icmp": {
         "type": "bool",
         "id": 6
        }
       }
      },
      "FindListenersRequest": {
       "fields": {
        "ports": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "FindListenersResponse": {
       "fields": {
        "listeners": {
         "rule": "repeated",
         "type": "NodeListener",
         "id": 1
        }
       }
      },
      "NodeListener": {
       "fields": {
        "port": {
         "type": "string",
         "id": 1
        },
        "program": {
         "type": "string",
         "id": 2
        },
        "hostname": {
         "type": "string",
         "id": 3
        }
       }
      },
      "TestPathsRequest": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        }
       }
      },
      "TestPathsResponse": {
       "fields": {
        "paths": {
         "rule": "repeated",
         "type": "NetworkPath",
         "id": 1
        },
        "untested": {
         "type": "string",
         "id": 2
        }
       }
      },
      "VerifyNetworksRequest": {
       "fields": {}
      },
      "VerifyNetworksResponse": {
       "fields": {
        "nodes": {
         "rule": "repeated",
         "type": "NodeNetworks",
         "id": 1
        }
       }
      },
      "NodeNetworks": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "hostname": {
         "type": "string",
         "id": 2
        },
        "facts": {
         "type": "uint64",
         "id": 3
        },
        "missing": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "surplus": {
         "rule": "repeated",
         "type": "string",
         "id": 5
        },
        "err": {
         "type": "string",
         "id": 6
        },
        "notes": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        }
       }
      },
      "SecretSpec": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "data": {
         "type": "bytes",
         "id": 3
        },
        "driver": {
         "type": "Driver",
         "id": 4
        },
        "templating": {
         "type": "Driver",
         "id": 5
        }
       }
      },
      "Secret": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "SecretSpec",
         "id": 5
        }
       }
      },
      "ConfigSpec": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "data": {
         "type": "bytes",
         "id": 3
        },
        "templating": {
         "type": "Driver",
         "id": 4
        }
       }
      },
      "Config": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "ConfigSpec",
         "id": 5
        }
       }
      },
      "Autoscale": {
       "fields": {
        "min": {
         "type": "uint64",
         "id": 1
        },
        "max": {
         "type": "uint64",
         "id": 2
        },
        "cpu_percent": {
         "type": "uint64",
         "id": 3
        }
       }
      },
      "ServiceDependency": {
       "fields": {
        "service": {
         "type": "string",
         "id": 1
        },
        "condition": {
         "type": "Condition",
         "id": 2
        },
        "required": {
         "type": "bool",
         "id": 3
        }
       },
       "nested": {
        "Condition": {
         "values": {
          "started": 0,
          "healthy": 1,
          "completed": 2
         }
        }
       }
      },
      "Rebalance": {
       "values": {
        "rebalance_off": 0,
        "rebalance_on_join": 1
       }
      },
      "ServiceMode": {
       "oneofs": {
        "mode": {
         "oneof": [
          "replicated",
          "global",
          "replicated_job",
          "global_job"
         ]
        }
       },
       "fields": {
        "replicated": {
         "type": "ReplicatedService",
         "id": 1
        },
        "global": {
         "type": "GlobalService",
         "id": 2
        },
        "replicated_job": {
         "type": "ReplicatedJob",
         "id": 3
        },
        "global_job": {
         "type": "GlobalJob",
         "id": 4
        }
       }
      },
      "ReplicatedService": {
       "fields": {
        "replicas": {
         "type": "uint64",
         "id": 1
        }
       }
      },
      "GlobalService": {
       "fields": {}
      },
      "ReplicatedJob": {
       "fields": {
        "max_concurrent": {
         "type": "uint64",
         "id": 1
        },
        "total_completions": {
         "type": "uint64",
         "id": 2
        }
       }
      },
      "GlobalJob": {
       "fields": {}
      },
      "UpdateConfig": {
       "fields": {
        "parallelism": {
         "type": "uint64",
         "id": 1
        },
        "delay": {
         "type": "int64",
         "id": 2
        },
        "failure_action": {
         "type": "FailureAction",
         "id": 3
        },
        "monitor": {
         "type": "int64",
         "id": 4
        },
        "max_failure_ratio": {
         "type": "double",
         "id": 5
        },
        "order": {
         "type": "Order",
         "id": 6
        }
       },
       "nested": {
        "FailureAction": {
         "values": {
          "pause": 0,
          "continue": 1,
          "rollback": 2
         }
        },
        "Order": {
         "values": {
          "stop_first": 0,
          "start_first": 1
         }
        }
       }
      },
      "Canary": {
       "oneofs": {
        "_traffic": {
         "oneof": [
          "traffic"
         ]
        }
       },
       "fields": {
        "tasks": {
         "type": "uint64",
         "id": 1
        },
        "traffic": {
         "type": "uint32",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        },
        "promote_after": {
         "type": "int64",
         "id": 3
        }
       }
      },
      "ScheduleStatus": {
       "fields": {
        "schedule": {
         "type": "string",
         "id": 1
        },
        "settled": {
         "type": "string",
         "id": 2
        },
        "skipped": {
         "type": "string",
         "id": 3
        },
        "ended_run": {
         "type": "uint64",
         "id": 4
        },
        "overlapped_run": {
         "type": "uint64",
         "id": 5
        }
       }
      },
      "AutoUpdateStatus": {
       "fields": {
        "schedule": {
         "type": "string",
         "id": 1
        },
        "settled": {
         "type": "string",
         "id": 2
        },
        "image": {
         "type": "string",
         "id": 3
        },
        "problem": {
         "type": "string",
         "id": 4
        },
        "retry_at": {
         "type": "string",
         "id": 5
        }
       }
      },
      "AutoscaleStatus": {
       "fields": {
        "scaled_at": {
         "type": "string",
         "id": 1
        },
        "from": {
         "type": "uint64",
         "id": 2
        },
        "to": {
         "type": "uint64",
         "id": 3
        },
        "cpu_percent": {
         "type": "uint64",
         "id": 4
        },
        "problem": {
         "type": "string",
         "id": 5
        }
       }
      },
      "UpdateStatus": {
       "fields": {
        "state": {
         "type": "State",
         "id": 1
        },
        "started_at": {
         "type": "string",
         "id": 2
        },
        "completed_at": {
         "type": "string",
         "id": 3
        },
        "message": {
         "type": "string",
         "id": 4
        },
        "undated": {
         "type": "bool",
         "id": 5
        },
        "reason_code": {
         "type": "string",
         "id": 6
        },
        "awaited_services": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        },
        "canary": {
         "type": "CanaryStatus",
         "id": 8
        }
       },
       "nested": {
        "State": {
         "values": {
          "none": 0,
          "updating": 1,
          "paused": 2,
          "completed": 3,
          "rollback_started": 4,
          "rollback_paused": 5,
          "rollback_completed": 6
         }
        }
       }
      },
      "CanaryStatus": {
       "fields": {
        "phase": {
         "type": "Phase",
         "id": 1
        },
        "since": {
         "type": "string",
         "id": 2
        }
       },
       "nested": {
        "Phase": {
         "values": {
          "starting": 0,
          "holding": 1,
          "switched": 2,
          "promoted": 3
         }
        }
       }
      },
      "ListServiceRevisionsResponse": {
       "fields": {
        "revisions": {
         "rule": "repeated",
         "type": "ServiceRevision",
         "id": 1
        }
       }
      },
      "ListStackRevisionsRequest": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "with_services": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "ListStackRevisionsResponse": {
       "fields": {
        "revisions": {
         "rule": "repeated",
         "type": "StackRevision",
         "id": 1
        }
       }
      },
      "DeployStackRequest": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "id": {
         "type": "string",
         "id": 2
        },
        "follows": {
         "type": "string",
         "id": 3
        },
        "remove_services": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "services": {
         "rule": "repeated",
         "type": "DeployedService",
         "id": 5
        },
        "restores": {
         "type": "uint64",
         "id": 6
        },
        "rollback_on_failure": {
         "type": "bool",
         "id": 7
        },
        "timeout": {
         "type": "int64",
         "id": 8
        },
        "name": {
         "type": "string",
         "id": 9
        },
        "rollback_within": {
         "type": "int64",
         "id": 10
        }
       }
      },
      "DeployedService": {
       "fields": {
        "spec": {
         "type": "ServiceSpec",
         "id": 1
        },
        "version": {
         "type": "uint64",
         "id": 2
        },
        "keeps_replicas": {
         "type": "bool",
         "id": 3
        },
        "forces": {
         "type": "bool",
         "id": 4
        }
       }
      },
      "DeployStackResponse": {
       "fields": {
        "revision": {
         "type": "StackRevision",
         "id": 1
        }
       }
      },
      "PromoteRequest": {
       "fields": {
        "promotions": {
         "rule": "repeated",
         "type": "Promotion",
         "id": 1
        }
       }
      },
      "Promotion": {
       "oneofs": {
        "meant": {
         "oneof": [
          "version",
          "revision",
          "stack_revision"
         ]
        }
       },
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "uint64",
         "id": 2
        },
        "revision": {
         "type": "uint64",
         "id": 3
        },
        "stack_revision": {
         "type": "uint64",
         "id": 4
        }
       }
      },
      "PromoteResponse": {
       "fields": {}
      },
      "SetStoppedRequest": {
       "fields": {
        "refs": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "stopped": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "SetStoppedResponse": {
       "fields": {}
      },
      "GetRevisionNeedsRequest": {
       "fields": {}
      },
      "RevisionNeeds": {
       "fields": {
        "payloads": {
         "rule": "repeated",
         "type": "NeededPayload",
         "id": 1
        },
        "images": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "NeededPayload": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "revisions": {
         "rule": "repeated",
         "type": "RevisionNumbers",
         "id": 2
        }
       }
      },
      "RevisionNumbers": {
       "fields": {
        "kind": {
         "type": "Kind",
         "id": 1
        },
        "name": {
         "type": "string",
         "id": 2
        },
        "numbers": {
         "rule": "repeated",
         "type": "uint64",
         "id": 3
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "stack": 0,
          "service": 1
         }
        }
       }
      },
      "ServiceRevision": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "service_id": {
         "type": "string",
         "id": 5
        },
        "number": {
         "type": "uint64",
         "id": 6
        },
        "spec": {
         "type": "ServiceSpec",
         "id": 7
        },
        "spec_version": {
         "type": "Version",
         "id": 8
        },
        "cause": {
         "type": "Cause",
         "id": 9
        },
        "author": {
         "type": "string",
         "id": 10
        },
        "restores": {
         "type": "uint64",
         "id": 11
        },
        "stack_revision": {
         "type": "uint64",
         "id": 12
        },
        "outcome": {
         "type": "Outcome",
         "id": 13
        },
        "confinement": {
         "type": "Confinement",
         "id": 14
        }
       },
       "nested": {
        "Cause": {
         "values": {
          "found": 0,
          "created": 1,
          "updated": 2,
          "auto_updated": 3,
          "rolled_back": 4
         }
        },
        "Outcome": {
         "values": {
          "untried": 0,
          "well": 1,
          "failed": 2
         }
        }
       }
      },
      "StackRevision": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "stack": {
         "type": "string",
         "id": 5
        },
        "number": {
         "type": "uint64",
         "id": 6
        },
        "services": {
         "rule": "repeated",
         "type": "ServiceSpec",
         "id": 7
        },
        "cause": {
         "type": "Cause",
         "id": 8
        },
        "author": {
         "type": "string",
         "id": 9
        },
        "restores": {
         "type": "uint64",
         "id": 10
        },
        "state": {
         "type": "State",
         "id": 11
        },
        "message": {
         "type": "string",
         "id": 12
        },
        "ended_at": {
         "type": "string",
         "id": 13
        },
        "request_id": {
         "type": "string",
         "id": 14
        },
        "steps": {
         "rule": "repeated",
         "type": "Step",
         "id": 15
        },
        "steps_done": {
         "type": "uint32",
         "id": 16
        },
        "rollback_on_failure": {
         "type": "bool",
         "id": 17
        },
        "timeout": {
         "type": "int64",
         "id": 18
        },
        "deadline": {
         "type": "string",
         "id": 19
        },
        "logins": {
         "keyType": "string",
         "type": "string",
         "id": 20
        },
        "former_logins": {
         "keyType": "string",
         "type": "string",
         "id": 21
        },
        "unproven": {
         "rule": "repeated",
         "type": "string",
         "id": 22
        },
        "name": {
         "type": "string",
         "id": 23
        },
        "answers_before": {
         "rule": "repeated",
         "type": "Answers",
         "id": 24
        },
        "settled_at": {
         "type": "string",
         "id": 25
        },
        "fault": {
         "type": "Fault",
         "id": 26
        },
        "rollback_within": {
         "type": "int64",
         "id": 27
        },
        "confinements": {
         "keyType": "string",
         "type": "Confinement",
         "id": 28
        },
        "watched_services": {
         "rule": "repeated",
         "type": "string",
         "id": 40
        }
       },
       "nested": {
        "Cause": {
         "values": {
          "found": 0,
          "deployed": 1,
          "rolled_back": 2
         }
        },
        "State": {
         "values": {
          "applying": 0,
          "converging": 1,
          "succeeded": 2,
          "failed": 3,
          "superseded": 4,
          "untried": 5
         }
        },
        "Step": {
         "fields": {
          "service": {
           "type": "string",
           "id": 1
          },
          "removes": {
           "type": "bool",
           "id": 2
          },
          "service_id": {
           "type": "string",
           "id": 3
          },
          "keeps_replicas": {
           "type": "bool",
           "id": 4
          },
          "dependents": {
           "rule": "repeated",
           "type": "string",
           "id": 5
          },
          "port_givers": {
           "rule": "repeated",
           "type": "string",
           "id": 6
          },
          "replicas": {
           "type": "uint64",
           "id": 7
          },
          "forces": {
           "type": "bool",
           "id": 8
          },
          "run_skipped": {
           "type": "bool",
           "id": 9
          },
          "stopped": {
           "type": "bool",
           "id": 10
          }
         }
        },
        "Answers": {
         "fields": {
          "service": {
           "type": "string",
           "id": 1
          },
          "requests": {
           "type": "uint64",
           "id": 2
          },
          "errors": {
           "type": "uint64",
           "id": 3
          }
         }
        },
        "Fault": {
         "fields": {
          "kind": {
           "type": "Kind",
           "id": 1
          },
          "service": {
           "type": "string",
           "id": 2
          },
          "text": {
           "type": "string",
           "id": 3
          },
          "at": {
           "type": "string",
           "id": 4
          }
         },
         "nested": {
          "Kind": {
           "values": {
            "crashes": 0,
            "answers_worse": 1,
            "still_fails": 2
           }
          }
         }
        }
       }
      },
      "PrepareRunRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "args": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "entrypoint": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "env": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "user": {
         "type": "string",
         "id": 5
        },
        "dir": {
         "type": "string",
         "id": 6
        },
        "tty": {
         "type": "bool",
         "id": 7
        },
        "volumes": {
         "type": "Volumes",
         "id": 8
        }
       },
       "nested": {
        "Volumes": {
         "values": {
          "volumes_auto": 0,
          "volumes_write": 1,
          "volumes_none": 2
         }
        }
       }
      },
      "PrepareRunResponse": {
       "fields": {
        "task": {
         "type": "Task",
         "id": 1
        },
        "read_only": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "writers": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        }
       }
      },
      "FollowRunRequest": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "seen": {
         "type": "uint64",
         "id": 2
        },
        "start": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "EndRunRequest": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        }
       }
      },
      "EndRunResponse": {
       "fields": {}
      },
      "Grant": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "name": {
         "type": "string",
         "id": 5
        },
        "role": {
         "type": "Role",
         "id": 6
        },
        "credential": {
         "type": "Credential",
         "id": 7
        },
        "hash": {
         "type": "string",
         "id": 8
        },
        "until": {
         "type": "string",
         "id": 9
        },
        "lifetime": {
         "type": "int64",
         "id": 10
        },
        "author": {
         "type": "string",
         "id": 11
        },
        "epoch": {
         "type": "string",
         "id": 12
        },
        "stacks": {
         "rule": "repeated",
         "type": "string",
         "id": 13
        },
        "shared": {
         "rule": "repeated",
         "type": "string",
         "id": 14
        }
       },
       "nested": {
        "Role": {
         "values": {
          "view": 0,
          "operate": 1,
          "deploy": 2,
          "admin": 3
         }
        },
        "Credential": {
         "values": {
          "link": 0,
          "sign_in": 1,
          "certificate": 2
         }
        }
       }
      },
      "AddGrantRequest": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "role": {
         "type": "Grant.Role",
         "id": 2
        },
        "lifetime": {
         "type": "int64",
         "id": 3
        },
        "stacks": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "shared": {
         "rule": "repeated",
         "type": "string",
         "id": 5
        }
       }
      },
      "AddCertificateRequest": {
       "fields": {
        "grant": {
         "type": "AddGrantRequest",
         "id": 1
        },
        "csr": {
         "type": "bytes",
         "id": 2
        }
       }
      },
      "AddCertificateResponse": {
       "fields": {
        "grant": {
         "type": "Grant",
         "id": 1
        },
        "certificate": {
         "type": "bytes",
         "id": 2
        },
        "root": {
         "type": "bytes",
         "id": 3
        }
       }
      },
      "AddGrantResponse": {
       "fields": {
        "grant": {
         "type": "Grant",
         "id": 1
        },
        "token": {
         "type": "string",
         "id": 2
        }
       }
      },
      "ListGrantsRequest": {
       "oneofs": {
        "_with_certificates": {
         "oneof": [
          "with_certificates"
         ]
        }
       },
       "fields": {
        "own_copy": {
         "type": "bool",
         "id": 1
        },
        "with_certificates": {
         "type": "bool",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "RevokeGrantsRequest": {
       "oneofs": {
        "_with_certificates": {
         "oneof": [
          "with_certificates"
         ]
        }
       },
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "with_certificates": {
         "type": "bool",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "Grants": {
       "fields": {
        "grants": {
         "rule": "repeated",
         "type": "Grant",
         "id": 1
        }
       }
      },
      "Incident": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "rule": {
         "type": "string",
         "id": 5
        },
        "severity": {
         "type": "Severity",
         "id": 6
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 7
        },
        "since": {
         "type": "string",
         "id": 8
        },
        "title": {
         "type": "string",
         "id": 9
        },
        "text": {
         "type": "string",
         "id": 10
        },
        "causes": {
         "rule": "repeated",
         "type": "string",
         "id": 11
        },
        "problems": {
         "rule": "repeated",
         "type": "string",
         "id": 12
        },
        "channel_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 13
        },
        "afterwards": {
         "type": "string",
         "id": 14
        },
        "titled": {
         "rule": "repeated",
         "type": "string",
         "id": 15
        },
        "until": {
         "type": "string",
         "id": 16
        }
       }
      },
      "Severity": {
       "values": {
        "warning": 0,
        "critical": 1
       }
      },
      "Notice": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "kind": {
         "type": "Kind",
         "id": 5
        },
        "incident_id": {
         "type": "string",
         "id": 6
        },
        "rule": {
         "type": "string",
         "id": 7
        },
        "severity": {
         "type": "Severity",
         "id": 8
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 9
        },
        "since": {
         "type": "string",
         "id": 10
        },
        "title": {
         "type": "string",
         "id": 11
        },
        "text": {
         "type": "string",
         "id": 12
        },
        "channel_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 13
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "firing": 0,
          "resolved": 1
         }
        }
       }
      },
      "Silence": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "scope": {
         "type": "Scope",
         "id": 5
        },
        "name": {
         "type": "string",
         "id": 6
        },
        "until": {
         "type": "string",
         "id": 7
        },
        "comment": {
         "type": "string",
         "id": 8
        },
        "author": {
         "type": "string",
         "id": 9
        }
       },
       "nested": {
        "Scope": {
         "values": {
          "cluster": 0,
          "service": 1,
          "stack": 2,
          "node": 3
         }
        }
       }
      },
      "AlertChannel": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "AlertChannelSpec",
         "id": 5
        },
        "status": {
         "type": "AlertChannelStatus",
         "id": 6
        }
       }
      },
      "AlertChannelSpec": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "kind": {
         "type": "Kind",
         "id": 2
        },
        "url": {
         "type": "string",
         "id": 3
        },
        "signing_secret": {
         "type": "string",
         "id": 4
        },
        "ca_certificate": {
         "type": "string",
         "id": 5
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "webhook": 0,
          "ntfy": 1,
          "slack": 2,
          "discord": 3,
          "telegram": 4,
          "email": 5,
          "alertmanager": 6,
          "deadman": 7
         }
        }
       }
      },
      "AlertChannelStatus": {
       "fields": {
        "delivered_at": {
         "type": "string",
         "id": 1
        },
        "failure": {
         "type": "string",
         "id": 2
        },
        "failing_since": {
         "type": "string",
         "id": 3
        },
        "stopped": {
         "type": "bool",
         "id": 4
        },
        "lost": {
         "type": "uint64",
         "id": 5
        },
        "firing": {
         "rule": "repeated",
         "type": "Notice",
         "id": 6
        }
       }
      },
      "AddAlertChannelRequest": {
       "fields": {
        "url": {
         "type": "string",
         "id": 1
        },
        "kind": {
         "type": "string",
         "id": 2
        },
        "name": {
         "type": "string",
         "id": 3
        },
        "signing_secret": {
         "type": "string",
         "id": 4
        },
        "ca_certificate": {
         "type": "string",
         "id": 5
        }
       }
      },
      "AddAlertChannelResponse": {
       "fields": {
        "channel": {
         "type": "AlertChannel",
         "id": 1
        },
        "signing_secret": {
         "type": "string",
         "id": 2
        }
       }
      },
      "ListAlertChannelsRequest": {
       "fields": {}
      },
      "ListAlertChannelsResponse": {
       "fields": {
        "channels": {
         "rule": "repeated",
         "type": "AlertChannel",
         "id": 1
        },
        "waiting": {
         "keyType": "string",
         "type": "uint32",
         "id": 2
        }
       }
      },
      "TestAlertChannelResponse": {
       "fields": {}
      },
      "RemoveAlertChannelResponse": {
       "fields": {}
      },
      "Outages": {
       "methods": {
        "GetOutage": {
         "requestType": "GetOutageRequest",
         "responseType": "GetOutageResponse"
        }
       }
      },
      "GetOutageRequest": {
       "fields": {}
      },
      "GetOutageResponse": {
       "fields": {
        "has_leader": {
         "type": "bool",
         "id": 1
        },
        "told_channel_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "GetHealthRequest": {
       "fields": {}
      },
      "Health": {
       "fields": {
        "time": {
         "type": "string",
         "id": 1
        },
        "troubles": {
         "rule": "repeated",
         "type": "Trouble",
         "id": 2
        },
        "counts": {
         "type": "Counts",
         "id": 3
        },
        "under_way": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "silences": {
         "rule": "repeated",
         "type": "Silence",
         "id": 5
        },
        "is_own_copy": {
         "type": "bool",
         "id": 6
        },
        "notes": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        },
        "leader_id": {
         "type": "string",
         "id": 8
        },
        "traffic": {
         "rule": "repeated",
         "type": "Traffic",
         "id": 9
        },
        "trials": {
         "rule": "repeated",
         "type": "Trial",
         "id": 10
        }
       },
       "nested": {
        "Counts": {
         "fields": {
          "nodes": {
           "type": "uint32",
           "id": 1
          },
          "nodes_up": {
           "type": "uint32",
           "id": 2
          },
          "managers": {
           "type": "uint32",
           "id": 3
          },
          "managers_up": {
           "type": "uint32",
           "id": 4
          },
          "services": {
           "type": "uint32",
           "id": 5
          },
          "tasks": {
           "type": "uint32",
           "id": 6
          },
          "tasks_up": {
           "type": "uint32",
           "id": 7
          },
          "jobs": {
           "type": "uint32",
           "id": 8
          }
         }
        }
       }
      },
      "Answers": {
       "fields": {
        "seconds": {
         "type": "uint32",
         "id": 1
        },
        "requests": {
         "type": "uint64",
         "id": 2
        },
        "errors": {
         "type": "uint64",
         "id": 3
        },
        "latency": {
         "type": "double",
         "id": 4
        }
       }
      },
      "Traffic": {
       "fields": {
        "service": {
         "type": "string",
         "id": 1
        },
        "answers": {
         "type": "Answers",
         "id": 2
        }
       }
      },
      "Trial": {
       "fields": {
        "service": {
         "type": "string",
         "id": 1
        },
        "stable": {
         "type": "Answers",
         "id": 2
        },
        "canary": {
         "type": "Answers",
         "id": 3
        },
        "abort": {
         "type": "WayBack",
         "id": 4
        }
       }
      },
      "Trouble": {
       "fields": {
        "title": {
         "type": "string",
         "id": 1
        },
        "severity": {
         "type": "Severity",
         "id": 2
        },
        "since": {
         "type": "string",
         "id": 3
        },
        "problems": {
         "rule": "repeated",
         "type": "Problem",
         "id": 4
        },
        "before": {
         "type": "string",
         "id": 5
        },
        "advice": {
         "type": "string",
         "id": 6
        },
        "incident_id": {
         "type": "string",
         "id": 7
        },
        "is_muted": {
         "type": "bool",
         "id": 8
        },
        "way_back": {
         "type": "WayBack",
         "id": 9
        },
        "until": {
         "type": "string",
         "id": 10
        }
       }
      },
      "WayBack": {
       "fields": {
        "service": {
         "type": "string",
         "id": 1
        },
        "stack": {
         "type": "string",
         "id": 2
        },
        "revision": {
         "type": "uint64",
         "id": 3
        }
       }
      },
      "Problem": {
       "fields": {
        "rule": {
         "type": "string",
         "id": 1
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 2
        },
        "text": {
         "type": "string",
         "id": 3
        },
        "detail": {
         "type": "string",
         "id": 4
        }
       }
      },
      "SetSilenceRequest": {
       "fields": {
        "target": {
         "type": "string",
         "id": 1
        },
        "duration": {
         "type": "int64",
         "id": 2
        },
        "comment": {
         "type": "string",
         "id": 3
        }
       }
      },
      "ListSilencesRequest": {
       "fields": {}
      },
      "ListSilencesResponse": {
       "fields": {
        "silences": {
         "rule": "repeated",
         "type": "Silence",
         "id": 1
        }
       }
      },
      "EndSilenceRequest": {
       "fields": {
        "target": {
         "type": "string",
         "id": 1
        }
       }
      },
      "TimelineEntry": {
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        },
        "time": {
         "type": "string",
         "id": 2
        },
        "type": {
         "type": "string",
         "id": 3
        },
        "subject": {
         "type": "Subject",
         "id": 4
        },
        "stack": {
         "type": "string",
         "id": 5
        },
        "service": {
         "type": "string",
         "id": 6
        },
        "node": {
         "type": "string",
         "id": 7
        },
        "author": {
         "type": "string",
         "id": 8
        },
        "loop": {
         "type": "string",
         "id": 9
        },
        "deploy": {
         "type": "uint64",
         "id": 10
        },
        "revision": {
         "type": "uint64",
         "id": 11
        },
        "differences": {
         "rule": "repeated",
         "type": "Difference",
         "id": 12
        },
        "facts": {
         "keyType": "string",
         "type": "string",
         "id": 13
        },
        "log_lines": {
         "rule": "repeated",
         "type": "string",
         "id": 14
        },
        "repeats": {
         "type": "uint64",
         "id": 15
        },
        "last_time": {
         "type": "string",
         "id": 16
        },
        "event": {
         "type": "Event",
         "id": 17
        },
        "affected": {
         "rule": "repeated",
         "type": "string",
         "id": 18
        }
       },
       "nested": {
        "Subject": {
         "fields": {
          "kind": {
           "type": "string",
           "id": 1
          },
          "id": {
           "type": "string",
           "id": 2
          },
          "name": {
           "type": "string",
           "id": 3
          }
         }
        },
        "Difference": {
         "oneofs": {
          "_old": {
           "oneof": [
            "old"
           ]
          },
          "_new": {
           "oneof": [
            "new"
           ]
          }
         },
         "fields": {
          "key": {
           "type": "string",
           "id": 1
          },
          "old": {
           "type": "string",
           "id": 2,
           "options": {
            "proto3_optional": true
           }
          },
          "new": {
           "type": "string",
           "id": 3,
           "options": {
            "proto3_optional": true
           }
          }
         }
        },
        "Event": {
         "fields": {
          "type": {
           "type": "string",
           "id": 1
          },
          "action": {
           "type": "string",
           "id": 2
          },
          "id": {
           "type": "string",
           "id": 3
          },
          "attributes": {
           "keyType": "string",
           "type": "string",
           "id": 4
          }
         }
        }
       }
      },
      "Origin": {
       "fields": {
        "time": {
         "type": "string",
         "id": 1
        },
        "author": {
         "type": "string",
         "id": 2
        },
        "loop": {
         "type": "string",
         "id": 3
        }
       }
      },
      "TimelineRequest": {
       "fields": {
        "since": {
         "type": "string",
         "id": 1
        },
        "until": {
         "type": "string",
         "id": 2
        },
        "subjects": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "types": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "limit": {
         "type": "uint32",
         "id": 5
        },
        "follow": {
         "type": "bool",
         "id": 6
        },
        "after": {
         "type": "string",
         "id": 7
        },
        "events": {
         "type": "bool",
         "id": 8
        },
        "only_new": {
         "type": "bool",
         "id": 9
        },
        "problems": {
         "type": "bool",
         "id": 10
        }
       }
      },
      "TimelineResponse": {
       "fields": {
        "entries": {
         "rule": "repeated",
         "type": "TimelineEntry",
         "id": 1
        },
        "synced": {
         "type": "bool",
         "id": 2
        },
        "position": {
         "type": "string",
         "id": 3
        },
        "no_majority": {
         "type": "bool",
         "id": 4
        }
       }
      },
      "TimelineCopies": {
       "methods": {
        "Fetch": {
         "requestType": "FetchTimelineRequest",
         "responseType": "FetchTimelineResponse"
        }
       }
      },
      "FetchTimelineRequest": {
       "fields": {
        "budget": {
         "type": "string",
         "id": 1
        },
        "span": {
         "type": "TimelineSpan",
         "id": 2
        }
       }
      },
      "FetchTimelineResponse": {
       "fields": {
        "span": {
         "type": "TimelineSpan",
         "id": 1
        },
        "entries": {
         "rule": "repeated",
         "type": "TimelineEntry",
         "id": 2
        }
       }
      },
      "TimelineSpan": {
       "fields": {
        "after": {
         "type": "string",
         "id": 1
        },
        "through": {
         "type": "string",
         "id": 2
        }
       }
      },
      "TimelineSpans": {
       "fields": {
        "spans": {
         "rule": "repeated",
         "type": "TimelineSpan",
         "id": 1
        }
       }
      },
      "TimelinePage": {
       "fields": {
        "entries": {
         "rule": "repeated",
         "type": "TimelineEntry",
         "id": 1
        }
       }
      },
      "TimelinePageHead": {
       "fields": {
        "first": {
         "type": "string",
         "id": 1
        },
        "last": {
         "type": "string",
         "id": 2
        },
        "earliest": {
         "type": "string",
         "id": 3
        },
        "latest": {
         "type": "string",
         "id": 4
        },
        "content_bytes": {
         "type": "uint64",
         "id": 5
        },
        "stored_bytes": {
         "type": "uint64",
         "id": 6
        }
       }
      },
      "GetUsageRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "kind": {
         "type": "string",
         "id": 2
        },
        "since": {
         "type": "string",
         "id": 3
        },
        "until": {
         "type": "string",
         "id": 4
        },
        "points": {
         "type": "uint32",
         "id": 5
        },
        "measures": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        }
       }
      },
      "GetUsageResponse": {
       "fields": {
        "start": {
         "type": "string",
         "id": 1
        },
        "step_seconds": {
         "type": "uint32",
         "id": 2
        },
        "points": {
         "type": "uint32",
         "id": 3
        },
        "series": {
         "rule": "repeated",
         "type": "UsageSeries",
         "id": 4
        }
       }
      },
      "UsageSeries": {
       "fields": {
        "kind": {
         "type": "string",
         "id": 1
        },
        "name": {
         "type": "string",
         "id": 2
        },
        "stack": {
         "type": "string",
         "id": 3
        },
        "lines": {
         "rule": "repeated",
         "type": "UsageLine",
         "id": 4
        }
       }
      },
      "UsageLine": {
       "fields": {
        "measure": {
         "type": "string",
         "id": 1
        },
        "means": {
         "rule": "repeated",
         "type": "double",
         "id": 2
        },
        "peaks": {
         "rule": "repeated",
         "type": "double",
         "id": 3
        },
        "limits": {
         "rule": "repeated",
         "type": "double",
         "id": 4
        },
        "mean": {
         "type": "double",
         "id": 5
        },
        "peak": {
         "type": "double",
         "id": 6
        }
       }
      },
      "UsageCopies": {
       "methods": {
        "AddMinute": {
         "requestType": "UsageBlock",
         "responseType": "AddMinuteResponse"
        },
        "ListBlocks": {
         "requestType": "ListUsageBlocksRequest",
         "responseType": "ListUsageBlocksResponse"
        },
        "GetBlock": {
         "requestType": "UsagePlace",
         "responseType": "UsageBlock"
        }
       }
      },
      "AddMinuteResponse": {
       "fields": {}
      },
      "ListUsageBlocksRequest": {
       "fields": {}
      },
      "ListUsageBlocksResponse": {
       "fields": {
        "places": {
         "rule": "repeated",
         "type": "UsagePlace",
         "id": 1
        }
       }
      },
      "UsagePlace": {
       "fields": {
        "start": {
         "type": "uint64",
         "id": 1
        },
        "step": {
         "type": "uint32",
         "id": 2
        },
        "covered": {
         "type": "bytes",
         "id": 3
        }
       }
      },
      "UsageBlock": {
       "fields": {
        "place": {
         "type": "UsagePlace",
         "id": 1
        },
        "keys": {
         "type": "string",
         "id": 2
        },
        "stacks": {
         "type": "string",
         "id": 3
        },
        "points": {
         "type": "bytes",
         "id": 4
        }
       }
      },
      "StoredUsageBlock": {
       "fields": {
        "place": {
         "type": "UsagePlace",
         "id": 1
        },
        "pages": {
         "type": "uint32",
         "id": 2
        },
        "bytes": {
         "type": "uint64",
         "id": 3
        }
       }
      },
      "CreateBackupTargetRequest": {
       "fields": {
        "spec": {
         "type": "BackupTargetSpec",
         "id": 1
        },
        "node": {
         "type": "string",
         "id": 2
        },
        "recovery_key": {
         "type": "string",
         "id": 3
        }
       }
      },
      "UpdateBackupTargetRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "uint64",
         "id": 2
        },
        "spec": {
         "type": "BackupTargetSpec",
         "id": 3
        },
        "node": {
         "type": "string",
         "id": 4
        },
        "recovery_key": {
         "type": "string",
         "id": 5
        }
       }
      },
      "CheckBackupTargetRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "node": {
         "type": "string",
         "id": 2
        },
        "init": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "BackupTargetResponse": {
       "fields": {
        "target": {
         "type": "BackupTarget",
         "id": 1
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "node": {
         "type": "string",
         "id": 3
        }
       }
      },
      "ListBackupTargetsRequest": {
       "fields": {}
      },
      "ListBackupTargetsResponse": {
       "fields": {
        "targets": {
         "rule": "repeated",
         "type": "BackupTarget",
         "id": 1
        }
       }
      },
      "RemoveBackupTargetResponse": {
       "fields": {}
      },
      "BackupVolumeRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "accept": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "RestoreVolumeRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "node": {
         "type": "string",
         "id": 2
        },
        "backup": {
         "type": "BackupChoice",
         "id": 3
        },
        "test": {
         "type": "bool",
         "id": 4
        },
        "replace": {
         "type": "bool",
         "id": 5
        },
        "before_revision": {
         "type": "uint64",
         "id": 6
        }
       }
      },
      "ListBackupsRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "target": {
         "type": "string",
         "id": 2
        },
        "cluster_id": {
         "type": "string",
         "id": 3
        }
       }
      },
      "ListBackupsResponse": {
       "fields": {
        "repositories": {
         "rule": "repeated",
         "type": "BackupRepository",
         "id": 1
        }
       }
      },
      "BackupRepository": {
       "fields": {
        "cluster_id": {
         "type": "string",
         "id": 1
        },
        "volume_id": {
         "type": "string",
         "id": 2
        },
        "address": {
         "type": "string",
         "id": 3
        },
        "backups": {
         "rule": "repeated",
         "type": "BackupSnapshot",
         "id": 4
        },
        "err": {
         "type": "string",
         "id": 5
        },
        "spans": {
         "rule": "repeated",
         "type": "RestorableSpan",
         "id": 6
        }
       }
      },
      "RestorableSpan": {
       "fields": {
        "from": {
         "type": "string",
         "id": 1
        },
        "until": {
         "type": "string",
         "id": 2
        }
       }
      },
      "BackupSnapshot": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "time": {
         "type": "string",
         "id": 2
        },
        "kind": {
         "type": "string",
         "id": 3
        },
        "bytes": {
         "type": "uint64",
         "id": 4
        },
        "node": {
         "type": "string",
         "id": 5
        },
        "suspect": {
         "type": "bool",
         "id": 6
        }
       }
      },
      "Control": {
       "methods": {
        "GetCluster": {
         "requestType": "GetClusterRequest",
         "responseType": "Cluster"
        },
        "UpdateCluster": {
         "requestType": "UpdateClusterRequest",
         "responseType": "Cluster"
        },
        "GetUnlockKey": {
         "requestType": "GetUnlockKeyRequest",
         "responseType": "GetUnlockKeyResponse"
        },
        "IssueApiCertificate": {
         "requestType": "IssueApiCertificateRequest",
         "responseType": "IssueApiCertificateResponse"
        },
        "ListNodes": {
         "requestType": "ListRequest",
         "responseType": "ListNodesResponse"
        },
        "GetNode": {
         "requestType": "GetRequest",
         "responseType": "Node"
        },
        "UpdateNode": {
         "requestType": "UpdateNodeRequest",
         "responseType": "Node"
        },
        "RemoveNode": {
         "requestType": "RemoveNodeRequest",
         "responseType": "RemoveNodeResponse"
        },
        "PlanReboot": {
         "requestType": "PlanRebootRequest",
         "responseType": "PlanRebootResponse"
        },
        "CreateService": {
         "requestType": "CreateServiceRequest",
         "responseType": "Service"
        },
        "ListServices": {
         "requestType": "ListRequest",
         "responseType": "ListServicesResponse"
        },
        "GetService": {
         "requestType": "GetRequest",
         "responseType": "Service"
        },
        "UpdateService": {
         "requestType": "UpdateServiceRequest",
         "responseType": "Service"
        },
        "RemoveService": {
         "requestType": "RemoveServiceRequest",
         "responseType": "RemoveServiceResponse"
        },
        "Promote": {
         "requestType": "PromoteRequest",
         "responseType": "PromoteResponse"
        },
        "SetStopped": {
         "requestType": "SetStoppedRequest",
         "responseType": "SetStoppedResponse"
        },
        "GetRevisionNeeds": {
         "requestType": "GetRevisionNeedsRequest",
         "responseType": "RevisionNeeds"
        },
        "ListServiceRevisions": {
         "requestType": "GetRequest",
         "responseType": "ListServiceRevisionsResponse"
        },
        "PrepareRun": {
         "requestType": "PrepareRunRequest",
         "responseType": "PrepareRunResponse"
        },
        "FollowRun": {
         "requestType": "FollowRunRequest",
         "responseType": "Task"
        },
        "EndRun": {
         "requestType": "EndRunRequest",
         "responseType": "EndRunResponse"
        },
        "ListStackRevisions": {
         "requestType": "ListStackRevisionsRequest",
         "responseType": "ListStackRevisionsResponse"
        },
        "DeployStack": {
         "requestType": "DeployStackRequest",
         "responseType": "DeployStackResponse"
        },
        "CommitFilesets": {
         "requestType": "CommitFilesetsRequest",
         "responseType": "CommitFilesetsResponse"
        },
        "UploadFileset": {
         "requestType": "UploadFilesetRequest",
         "responseType": "UploadFilesetResponse"
        },
        "PreviewFileset": {
         "requestType": "PreviewFilesetRequest",
         "responseType": "PreviewFilesetResponse"
        },
        "FindProjectVolumes": {
         "requestType": "FindProjectVolumesRequest",
         "responseType": "FindProjectVolumesResponse"
        },
        "ListTasks": {
         "requestType": "ListRequest",
         "responseType": "ListTasksResponse"
        },
        "GetTask": {
         "requestType": "GetRequest",
         "responseType": "Task"
        },
        "ExplainTask": {
         "requestType": "GetRequest",
         "responseType": "ExplainTaskResponse"
        },
        "Preview": {
         "requestType": "PreviewRequest",
         "responseType": "PreviewResponse"
        },
        "PreviewDrain": {
         "requestType": "GetRequest",
         "responseType": "DrainPreview"
        },
        "PreviewMove": {
         "requestType": "MoveVolumeRequest",
         "responseType": "MovePreview"
        },
        "Rebalance": {
         "requestType": "RebalanceRequest",
         "responseType": "RebalanceResponse"
        },
        "ResolveImage": {
         "requestType": "ResolveImageRequest",
         "responseType": "ResolveImageResponse"
        },
        "CreateSecret": {
         "requestType": "CreateSecretRequest",
         "responseType": "Secret"
        },
        "ListSecrets": {
         "requestType": "ListRequest",
         "responseType": "ListSecretsResponse"
        },
        "GetSecret": {
         "requestType": "GetRequest",
         "responseType": "Secret"
        },
        "UpdateSecret": {
         "requestType": "UpdateSecretRequest",
         "responseType": "Secret"
        },
        "RemoveSecret": {
         "requestType": "RemoveSecretRequest",
         "responseType": "RemoveSecretResponse"
        },
        "MatchSecret": {
         "requestType": "MatchSecretRequest",
         "responseType": "MatchSecretResponse"
        },
        "CreateConfig": {
         "requestType": "CreateConfigRequest",
         "responseType": "Config"
        },
        "ListConfigs": {
         "requestType": "ListRequest",
         "responseType": "ListConfigsResponse"
        },
        "GetConfig": {
         "requestType": "GetRequest",
         "responseType": "Config"
        },
        "UpdateConfig": {
         "requestType": "UpdateConfigRequest",
         "responseType": "Config"
        },
        "RemoveConfig": {
         "requestType": "RemoveConfigRequest",
         "responseType": "RemoveConfigResponse"
        },
        "CreateNetwork": {
         "requestType": "CreateNetworkRequest",
         "responseType": "Network"
        },
        "ListNetworks": {
         "requestType": "ListRequest",
         "responseType": "ListNetworksResponse"
        },
        "GetNetwork": {
         "requestType": "GetRequest",
         "responseType": "GetNetworkResponse"
        },
        "RemoveNetwork": {
         "requestType": "RemoveNetworkRequest",
         "responseType": "RemoveNetworkResponse"
        },
        "VerifyNetworks": {
         "requestType": "VerifyNetworksRequest",
         "responseType": "VerifyNetworksResponse"
        },
        "TestPaths": {
         "requestType": "TestPathsRequest",
         "responseType": "TestPathsResponse"
        },
        "FindListeners": {
         "requestType": "FindListenersRequest",
         "responseType": "FindListenersResponse"
        },
        "FindHostPaths": {
         "requestType": "FindHostPathsRequest",
         "responseType": "FindHostPathsResponse"
        },
        "ListRoutes": {
         "requestType": "ListRoutesRequest",
         "responseType": "ListRoutesResponse"
        },
        "SetMaintenance": {
         "requestType": "SetMaintenanceRequest",
         "responseType": "SetMaintenanceResponse"
        },
        "AddDnsZone": {
         "requestType": "AddDnsZoneRequest",
         "responseType": "DnsZone"
        },
        "UpdateDnsZone": {
         "requestType": "UpdateDnsZoneRequest",
         "responseType": "DnsZone"
        },
        "GetDnsZone": {
         "requestType": "GetRequest",
         "responseType": "DnsZone"
        },
        "ListDnsZones": {
         "requestType": "ListDnsZonesRequest",
         "responseType": "ListDnsZonesResponse"
        },
        "RemoveDnsZone": {
         "requestType": "GetRequest",
         "responseType": "RemoveDnsZoneResponse"
        },
        "TakeDnsName": {
         "requestType": "TakeDnsNameRequest",
         "responseType": "TakeDnsNameResponse"
        },
        "AddAlertChannel": {
         "requestType": "AddAlertChannelRequest",
         "responseType": "AddAlertChannelResponse"
        },
        "ListAlertChannels": {
         "requestType": "ListAlertChannelsRequest",
         "responseType": "ListAlertChannelsResponse"
        },
        "GetAlertChannel": {
         "requestType": "GetRequest",
         "responseType": "AlertChannel"
        },
        "TestAlertChannel": {
         "requestType": "GetRequest",
         "responseType": "TestAlertChannelResponse"
        },
        "RemoveAlertChannel": {
         "requestType": "GetRequest",
         "responseType": "RemoveAlertChannelResponse"
        },
        "GetHealth": {
         "requestType": "GetHealthRequest",
         "responseType": "Health"
        },
        "SetSilence": {
         "requestType": "SetSilenceRequest",
         "responseType": "Silence"
        },
        "ListSilences": {
         "requestType": "ListSilencesRequest",
         "responseType": "ListSilencesResponse"
        },
        "EndSilence": {
         "requestType": "EndSilenceRequest",
         "responseType": "Silence"
        },
        "AddGrant": {
         "requestType": "AddGrantRequest",
         "responseType": "AddGrantResponse"
        },
        "AddCertificate": {
         "requestType": "AddCertificateRequest",
         "responseType": "AddCertificateResponse"
        },
        "ListGrants": {
         "requestType": "ListGrantsRequest",
         "responseType": "Grants"
        },
        "RevokeGrants": {
         "requestType": "RevokeGrantsRequest",
         "responseType": "Grants"
        },
        "CreateBackupTarget": {
         "requestType": "CreateBackupTargetRequest",
         "responseType": "BackupTargetResponse"
        },
        "ListBackupTargets": {
         "requestType": "ListBackupTargetsRequest",
         "responseType": "ListBackupTargetsResponse"
        },
        "GetBackupTarget": {
         "requestType": "GetRequest",
         "responseType": "BackupTarget"
        },
        "UpdateBackupTarget": {
         "requestType": "UpdateBackupTargetRequest",
         "responseType": "BackupTargetResponse"
        },
        "CheckBackupTarget": {
         "requestType": "CheckBackupTargetRequest",
         "responseType": "BackupTargetResponse"
        },
        "RemoveBackupTarget": {
         "requestType": "GetRequest",
         "responseType": "RemoveBackupTargetResponse"
        },
        "BackupVolume": {
         "requestType": "BackupVolumeRequest",
         "responseType": "Volume"
        },
        "RestoreVolume": {
         "requestType": "RestoreVolumeRequest",
         "responseType": "Volume"
        },
        "ListBackups": {
         "requestType": "ListBackupsRequest",
         "responseType": "ListBackupsResponse"
        },
        "BackupStack": {
         "requestType": "BackupStackRequest",
         "responseType": "StackBackup"
        },
        "RestoreStack": {
         "requestType": "RestoreStackRequest",
         "responseType": "RestoreStackResponse"
        },
        "CancelStackOperation": {
         "requestType": "GetRequest",
         "responseType": "StackBackup"
        },
        "ListStackBackups": {
         "requestType": "ListStackBackupsRequest",
         "responseType": "ListStackBackupsResponse"
        },
        "ListBackupSets": {
         "requestType": "ListBackupSetsRequest",
         "responseType": "ListBackupSetsResponse"
        },
        "ListVolumes": {
         "requestType": "ListVolumesRequest",
         "responseType": "ListVolumesResponse"
        },
        "GetVolume": {
         "requestType": "GetRequest",
         "responseType": "Volume"
        },
        "MeasureVolumes": {
         "requestType": "GetRequest",
         "responseType": "MeasureVolumesResponse"
        },
        "ListAnonymousVolumes": {
         "requestType": "ListAnonymousVolumesRequest",
         "responseType": "ListAnonymousVolumesResponse"
        },
        "FindImageVolumes": {
         "requestType": "FindImageVolumesRequest",
         "responseType": "FindImageVolumesResponse"
        },
        "FindComposeProjects": {
         "requestType": "FindComposeProjectsRequest",
         "responseType": "FindComposeProjectsResponse"
        },
        "UseVolume": {
         "requestType": "UseVolumeRequest",
         "responseType": "Volume"
        },
        "PromoteStandby": {
         "requestType": "GetRequest",
         "responseType": "Volume"
        },
        "NoteVolumeCopy": {
         "requestType": "VolumeOnNode",
         "responseType": "NoteVolumeCopyResponse"
        },
        "RemoveVolumeCopy": {
         "requestType": "RemoveVolumeCopyRequest",
         "responseType": "RemoveVolumeCopyResponse"
        },
        "MoveVolume": {
         "requestType": "MoveVolumeRequest",
         "responseType": "Volume"
        },
        "CancelVolumeOperation": {
         "requestType": "GetRequest",
         "responseType": "Volume"
        },
        "StreamNodes": {
         "requestType": "ListRequest",
         "responseType": "ListNodesResponse",
         "responseStream": true
        },
        "StreamServices": {
         "requestType": "ListRequest",
         "responseType": "ListServicesResponse",
         "responseStream": true
        },
        "StreamTasks": {
         "requestType": "ListRequest",
         "responseType": "ListTasksResponse",
         "responseStream": true
        },
        "StreamSecrets": {
         "requestType": "ListRequest",
         "responseType": "ListSecretsResponse",
         "responseStream": true
        },
        "StreamConfigs": {
         "requestType": "ListRequest",
         "responseType": "ListConfigsResponse",
         "responseStream": true
        },
        "StreamNetworks": {
         "requestType": "ListRequest",
         "responseType": "ListNetworksResponse",
         "responseStream": true
        },
        "Watch": {
         "requestType": "WatchRequest",
         "responseType": "WatchEvent",
         "responseStream": true
        },
        "ServiceLogs": {
         "requestType": "ServiceLogsRequest",
         "responseType": "ServiceLogsResponse",
         "responseStream": true
        },
        "SearchLogs": {
         "requestType": "SearchLogsRequest",
         "responseType": "SearchLogsResponse",
         "responseStream": true
        },
        "PurgeLogs": {
         "requestType": "PurgeLogsRequest",
         "responseType": "PurgeLogsResponse"
        },
        "Timeline": {
         "requestType": "TimelineRequest",
         "responseType": "TimelineResponse",
         "responseStream": true
        },
        "GetUsage": {
         "requestType": "GetUsageRequest",
         "responseType": "GetUsageResponse"
        }
       }
      },
      "GetRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        }
       }
      },
      "ListRequest": {
       "oneofs": {
        "_with_data": {
         "oneof": [
          "with_data"
         ]
        }
       },
       "fields": {
        "filters": {
         "keyType": "string",
         "type": "FilterValues",
         "id": 1
        },
        "with_data": {
         "type": "bool",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "FilterValues": {
       "fields": {
        "values": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "GetClusterRequest": {
       "fields": {}
      },
      "UpdateClusterRequest": {
       "fields": {
        "version": {
         "type": "uint64",
         "id": 1
        },
        "spec": {
         "type": "ClusterSpec",
         "id": 2
        },
        "rotate_worker_token": {
         "type": "bool",
         "id": 3
        },
        "rotate_manager_token": {
         "type": "bool",
         "id": 4
        },
        "rotate_unlock_key": {
         "type": "bool",
         "id": 5
        },
        "rotate_root": {
         "type": "NewRoot",
         "id": 6
        },
        "address_pools": {
         "type": "AddressPools",
         "id": 40
        }
       }
      },
      "AddressPools": {
       "fields": {
        "default_addr_pool": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "subnet_size": {
         "type": "uint32",
         "id": 2
        }
       }
      },
      "NewRoot": {
       "fields": {
        "certificate": {
         "type": "bytes",
         "id": 1
        },
        "key": {
         "type": "bytes",
         "id": 2
        }
       }
      },
      "GetUnlockKeyRequest": {
       "fields": {}
      },
      "GetUnlockKeyResponse": {
       "fields": {
        "unlock_key": {
         "type": "string",
         "id": 1
        }
       }
      },
      "IssueApiCertificateRequest": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "csr": {
         "type": "bytes",
         "id": 2
        },
        "days": {
         "type": "uint32",
         "id": 3
        },
        "hosts": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "revoke": {
         "type": "bool",
         "id": 5
        }
       }
      },
      "IssueApiCertificateResponse": {
       "fields": {
        "certificate": {
         "type": "bytes",
         "id": 1
        },
        "root": {
         "type": "bytes",
         "id": 2
        }
       }
      },
      "ListNodesResponse": {
       "fields": {
        "nodes": {
         "rule": "repeated",
         "type": "Node",
         "id": 1
        }
       }
      },
      "UpdateNodeRequest": {
       "oneofs": {
        "_drain_time": {
         "oneof": [
          "drain_time"
         ]
        }
       },
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "uint64",
         "id": 2
        },
        "spec": {
         "type": "NodeSpec",
         "id": 3
        },
        "force": {
         "type": "bool",
         "id": 4
        },
        "drain_time": {
         "type": "int64",
         "id": 5,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "RemoveNodeRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "force": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "RemoveNodeResponse": {
       "fields": {}
      },
      "PlanRebootRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "action": {
         "type": "Action",
         "id": 2
        },
        "time": {
         "type": "int64",
         "id": 3
        }
       },
       "nested": {
        "Action": {
         "values": {
          "preview": 0,
          "begin": 1,
          "cancel": 2
         }
        }
       }
      },
      "PlanRebootResponse": {
       "fields": {
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "CreateServiceRequest": {
       "fields": {
        "spec": {
         "type": "ServiceSpec",
         "id": 1
        }
       }
      },
      "UpdateServiceRequest": {
       "oneofs": {
        "_to_revision": {
         "oneof": [
          "to_revision"
         ]
        }
       },
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "uint64",
         "id": 2
        },
        "spec": {
         "type": "ServiceSpec",
         "id": 3
        },
        "rollback": {
         "type": "bool",
         "id": 4
        },
        "registry_auth_from": {
         "type": "RegistryAuthFrom",
         "id": 5
        },
        "note_reapplied": {
         "type": "bool",
         "id": 6
        },
        "to_revision": {
         "type": "uint64",
         "id": 7,
         "options": {
          "proto3_optional": true
         }
        }
       },
       "nested": {
        "RegistryAuthFrom": {
         "values": {
          "spec": 0,
          "previous_spec": 1
         }
        }
       }
      },
      "RemoveServiceRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        }
       }
      },
      "RemoveServiceResponse": {
       "fields": {}
      },
      "ListServicesResponse": {
       "fields": {
        "services": {
         "rule": "repeated",
         "type": "ServiceStatus",
         "id": 1
        }
       }
      },
      "ServiceStatus": {
       "fields": {
        "service": {
         "type": "Service",
         "id": 1
        },
        "running_tasks": {
         "type": "uint64",
         "id": 2
        },
        "desired_tasks": {
         "type": "uint64",
         "id": 3
        },
        "completed_tasks": {
         "type": "uint64",
         "id": 4
        }
       }
      },
      "ListTasksResponse": {
       "fields": {
        "tasks": {
         "rule": "repeated",
         "type": "Task",
         "id": 1
        }
       }
      },
      "ExplainTaskResponse": {
       "fields": {
        "task": {
         "type": "Task",
         "id": 1
        },
        "summary": {
         "type": "string",
         "id": 2
        },
        "nodes": {
         "rule": "repeated",
         "type": "NodeVerdict",
         "id": 3
        }
       }
      },
      "NodeVerdict": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "hostname": {
         "type": "string",
         "id": 2
        },
        "refusals": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        }
       }
      },
      "PreviewRequest": {
       "oneofs": {
        "_skips_jobs": {
         "oneof": [
          "skips_jobs"
         ]
        }
       },
       "fields": {
        "specs": {
         "rule": "repeated",
         "type": "ServiceSpec",
         "id": 1
        },
        "remove_services": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "networks": {
         "rule": "repeated",
         "type": "NetworkSpec",
         "id": 3
        },
        "skips_jobs": {
         "type": "bool",
         "id": 4,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "PreviewResponse": {
       "fields": {
        "services": {
         "rule": "repeated",
         "type": "ServicePreview",
         "id": 1
        },
        "ingress_addresses_missing": {
         "type": "uint32",
         "id": 2
        }
       }
      },
      "ServicePreview": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "created_tasks": {
         "type": "uint64",
         "id": 2
        },
        "restarted_task_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "stopped_tasks": {
         "type": "uint64",
         "id": 4
        },
        "unplaced_tasks": {
         "type": "uint64",
         "id": 5
        },
        "unplaced_reason": {
         "type": "string",
         "id": 6
        },
        "stopped_first_tasks": {
         "type": "uint64",
         "id": 7
        },
        "moved_task_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 8
        }
       }
      },
      "DrainPreview": {
       "fields": {
        "tasks": {
         "rule": "repeated",
         "type": "DrainedTask",
         "id": 1
        }
       }
      },
      "DrainedTask": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "fate": {
         "type": "Fate",
         "id": 2
        },
        "to_node": {
         "type": "string",
         "id": 3
        },
        "reason": {
         "type": "string",
         "id": 4
        }
       },
       "nested": {
        "Fate": {
         "values": {
          "moves": 0,
          "stops": 1,
          "no_place": 2,
          "awaits_volume": 3,
          "follows_volume": 4
         }
        }
       }
      },
      "RebalanceRequest": {
       "fields": {
        "services": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "plan_only": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "RebalanceResponse": {
       "fields": {
        "moves": {
         "rule": "repeated",
         "type": "TaskMove",
         "id": 1
        }
       }
      },
      "TaskMove": {
       "fields": {
        "service_id": {
         "type": "string",
         "id": 1
        },
        "service_name": {
         "type": "string",
         "id": 2
        },
        "task_id": {
         "type": "string",
         "id": 3
        },
        "slot": {
         "type": "uint64",
         "id": 4
        },
        "from_node_id": {
         "type": "string",
         "id": 5
        },
        "to_node_id": {
         "type": "string",
         "id": 6
        }
       }
      },
      "ResolveImageRequest": {
       "fields": {
        "image": {
         "type": "string",
         "id": 1
        },
        "registry_auth": {
         "type": "string",
         "id": 2
        },
        "services": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        }
       }
      },
      "ResolveImageResponse": {
       "fields": {
        "image": {
         "type": "string",
         "id": 1
        },
        "platforms": {
         "rule": "repeated",
         "type": "Platform",
         "id": 2
        },
        "warning": {
         "type": "string",
         "id": 3
        },
        "reason": {
         "type": "string",
         "id": 4
        }
       }
      },
      "CreateSecretRequest": {
       "fields": {
        "spec": {
         "type": "SecretSpec",
         "id": 1
        }
       }
      },
      "ListSecretsResponse": {
       "fields": {
        "secrets": {
         "rule": "repeated",
         "type": "Secret",
         "id": 1
        }
       }
      },
      "UpdateSecretRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "uint64",
         "id": 2
        },
        "spec": {
         "type": "SecretSpec",
         "id": 3
        }
       }
      },
      "RemoveSecretRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "when_unused": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "RemoveSecretResponse": {
       "fields": {}
      },
      "MatchSecretRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "data": {
         "type": "bytes",
         "id": 2
        }
       }
      },
      "MatchSecretResponse": {
       "fields": {
        "same": {
         "type": "bool",
         "id": 1
        }
       }
      },
      "CreateConfigRequest": {
       "fields": {
        "spec": {
         "type": "ConfigSpec",
         "id": 1
        }
       }
      },
      "ListConfigsResponse": {
       "fields": {
        "configs": {
         "rule": "repeated",
         "type": "Config",
         "id": 1
        }
       }
      },
      "UpdateConfigRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "uint64",
         "id": 2
        },
        "spec": {
         "type": "ConfigSpec",
         "id": 3
        }
       }
      },
      "RemoveConfigRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "when_unused": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "RemoveConfigResponse": {
       "fields": {}
      },
      "CreateNetworkRequest": {
       "fields": {
        "spec": {
         "type": "NetworkSpec",
         "id": 1
        }
       }
      },
      "ListNetworksResponse": {
       "fields": {
        "networks": {
         "rule": "repeated",
         "type": "Network",
         "id": 1
        }
       }
      },
      "GetNetworkResponse": {
       "fields": {
        "network": {
         "type": "Network",
         "id": 1
        },
        "members": {
         "rule": "repeated",
         "type": "NetworkMember",
         "id": 2
        },
        "addresses_used": {
         "type": "uint64",
         "id": 3
        },
        "addresses_total": {
         "type": "uint64",
         "id": 4
        },
        "services": {
         "rule": "repeated",
         "type": "Service",
         "id": 5
        }
       }
      },
      "NetworkMember": {
       "fields": {
        "kind": {
         "type": "Kind",
         "id": 1
        },
        "id": {
         "type": "string",
         "id": 2
        },
        "name": {
         "type": "string",
         "id": 3
        },
        "addresses": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "node_id": {
         "type": "string",
         "id": 5
        },
        "mac": {
         "type": "string",
         "id": 6
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "task": 0,
          "service": 1,
          "container": 2,
          "node": 3,
          "gateway": 4,
          "range": 5
         }
        }
       }
      },
      "RemoveNetworkRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "when_unused": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "RemoveNetworkResponse": {
       "fields": {}
      },
      "WatchRequest": {
       "oneofs": {
        "_stack": {
         "oneof": [
          "stack"
         ]
        },
        "_own_copy": {
         "oneof": [
          "own_copy"
         ]
        }
       },
       "fields": {
        "service_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "nodes": {
         "type": "bool",
         "id": 2
        },
        "kinds": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "stack": {
         "type": "string",
         "id": 4,
         "options": {
          "proto3_optional": true
         }
        },
        "own_copy": {
         "type": "bool",
         "id": 5,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "WatchEvent": {
       "oneofs": {
        "event": {
         "oneof": [
          "service",
          "task",
          "node",
          "synced",
          "secret",
          "config",
          "network",
          "stack_revision"
         ]
        }
       },
       "fields": {
        "action": {
         "type": "Action",
         "id": 1
        },
        "service": {
         "type": "Service",
         "id": 2
        },
        "task": {
         "type": "Task",
         "id": 3
        },
        "node": {
         "type": "Node",
         "id": 4
        },
        "synced": {
         "type": "Synced",
         "id": 5
        },
        "secret": {
         "type": "Secret",
         "id": 6
        },
        "config": {
         "type": "Config",
         "id": 7
        },
        "network": {
         "type": "Network",
         "id": 8
        },
        "stack_revision": {
         "type": "StackRevision",
         "id": 9
        }
       },
       "nested": {
        "Action": {
         "values": {
          "create": 0,
          "update": 1,
          "remove": 2
         }
        }
       }
      },
      "Synced": {
       "fields": {
        "index": {
         "type": "uint64",
         "id": 1
        }
       }
      },
      "ServiceLogsRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "options": {
         "type": "LogOptions",
         "id": 2
        },
        "stack": {
         "type": "StackSelector",
         "id": 3
        }
       }
      },
      "StackSelector": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "service_names": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "ServiceLogsResponse": {
       "fields": {
        "lines": {
         "rule": "repeated",
         "type": "LogLine",
         "id": 1
        },
        "notice": {
         "type": "string",
         "id": 2
        },
        "is_removed": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "Dispatcher": {
       "methods": {
        "Session": {
         "requestType": "AgentMessage",
         "requestStream": true,
         "responseType": "ManagerMessage",
         "responseStream": true
        },
        "PublishLogs": {
         "requestType": "LogPublication",
         "requestStream": true,
         "responseType": "PublishLogsResponse"
        }
       }
      },
      "AgentMessage": {
       "oneofs": {
        "message": {
         "oneof": [
          "hello",
          "heartbeat",
          "status_report",
          "description",
          "network_ack",
          "attached",
          "network_report",
          "farewell",
          "withdrawal_request",
          "sample",
          "open_requests"
         ]
        }
       },
       "fields": {
        "hello": {
         "type": "AgentHello",
         "id": 1
        },
        "heartbeat": {
         "type": "Heartbeat",
         "id": 2
        },
        "status_report": {
         "type": "StatusReport",
         "id": 3
        },
        "description": {
         "type": "NodeDescription",
         "id": 4
        },
        "network_ack": {
         "type": "NetworkAck",
         "id": 5
        },
        "attached": {
         "type": "AttachedContainers",
         "id": 6
        },
        "network_report": {
         "type": "NetworkReport",
         "id": 7
        },
        "farewell": {
         "type": "Farewell",
         "id": 8
        },
        "withdrawal_request": {
         "type": "WithdrawalRequest",
         "id": 9
        },
        "sample": {
         "type": "Sample",
         "id": 10
        },
        "open_requests": {
         "type": "OpenRequests",
         "id": 11
        }
       }
      },
      "OpenRequests": {
       "fields": {
        "task_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "WithdrawalRequest": {
       "fields": {}
      },
      "WithdrawalAck": {
       "fields": {}
      },
      "Farewell": {
       "fields": {
        "why": {
         "type": "string",
         "id": 1
        },
        "returns": {
         "type": "bool",
         "id": 2
        },
        "leaves": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "AgentHello": {
       "fields": {
        "description": {
         "type": "NodeDescription",
         "id": 1
        },
        "network_position": {
         "type": "NetworkPosition",
         "id": 2
        },
        "unpacks_records": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "Heartbeat": {
       "fields": {}
      },
      "NetworkAck": {
       "fields": {
        "sequence": {
         "type": "uint64",
         "id": 1
        },
        "err": {
         "type": "string",
         "id": 2
        }
       }
      },
      "AttachedContainers": {
       "fields": {
        "containers": {
         "rule": "repeated",
         "type": "AttachedContainer",
         "id": 1
        }
       }
      },
      "NetworkReport": {
       "fields": {
        "check_id": {
         "type": "string",
         "id": 1
        },
        "sequence": {
         "type": "uint64",
         "id": 2
        },
        "facts": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "err": {
         "type": "string",
         "id": 4
        },
        "listeners": {
         "rule": "repeated",
         "type": "PortListener",
         "id": 5
        },
        "notes": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        },
        "paths": {
         "rule": "repeated",
         "type": "NetworkPath",
         "id": 50
        }
       }
      },
      "PortListener": {
       "fields": {
        "port": {
         "type": "string",
         "id": 1
        },
        "program": {
         "type": "string",
         "id": 2
        }
       }
      },
      "StatusReport": {
       "fields": {
        "sequence": {
         "type": "uint64",
         "id": 1
        },
        "updates": {
         "rule": "repeated",
         "type": "TaskStatusUpdate",
         "id": 2
        }
       }
      },
      "TaskStatusUpdate": {
       "fields": {
        "task_id": {
         "type": "string",
         "id": 1
        },
        "status": {
         "type": "TaskStatus",
         "id": 2
        }
       }
      },
      "ManagerMessage": {
       "oneofs": {
        "message": {
         "oneof": [
          "welcome",
          "assignments",
          "status_ack",
          "log_request",
          "log_cancel",
          "managers",
          "network_check",
          "tunnel_request",
          "withdrawal_ack",
          "log_rules",
          "heartbeat"
         ]
        }
       },
       "fields": {
        "welcome": {
         "type": "Welcome",
         "id": 1
        },
        "assignments": {
         "type": "Assignments",
         "id": 2
        },
        "status_ack": {
         "type": "StatusAck",
         "id": 3
        },
        "log_request": {
         "type": "LogRequest",
         "id": 4
        },
        "log_cancel": {
         "type": "LogCancel",
         "id": 5
        },
        "managers": {
         "type": "ManagerList",
         "id": 6
        },
        "network_check": {
         "type": "NetworkCheck",
         "id": 7
        },
        "tunnel_request": {
         "type": "TunnelRequest",
         "id": 9
        },
        "withdrawal_ack": {
         "type": "WithdrawalAck",
         "id": 10
        },
        "log_rules": {
         "type": "LogRules",
         "id": 11
        },
        "heartbeat": {
         "type": "Heartbeat",
         "id": 8
        }
       }
      },
      "Welcome": {
       "fields": {
        "session_id": {
         "type": "string",
         "id": 1
        },
        "heartbeat_period": {
         "type": "int64",
         "id": 2
        },
        "answers_heartbeats": {
         "type": "bool",
         "id": 3
        },
        "confirms_withdrawals": {
         "type": "bool",
         "id": 4
        },
        "takes_samples": {
         "type": "bool",
         "id": 5
        },
        "connect_patience": {
         "type": "uint32",
         "id": 6
        },
        "return_within": {
         "type": "uint32",
         "id": 7
        }
       }
      },
      "Assignments": {
       "fields": {
        "kind": {
         "type": "Kind",
         "id": 1
        },
        "sequence": {
         "type": "uint64",
         "id": 2
        },
        "update_tasks": {
         "rule": "repeated",
         "type": "Task",
         "id": 3
        },
        "remove_task_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "update_secrets": {
         "rule": "repeated",
         "type": "Secret",
         "id": 5
        },
        "remove_secret_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        },
        "update_configs": {
         "rule": "repeated",
         "type": "Config",
         "id": 7
        },
        "remove_config_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 8
        },
        "networks": {
         "type": "NetworkChanges",
         "id": 9
        },
        "network_position": {
         "type": "NetworkPosition",
         "id": 10
        },
        "resumes_networks": {
         "type": "bool",
         "id": 11
        },
        "packed_records": {
         "type": "bytes",
         "id": 12
        },
        "needs_no_ack": {
         "type": "bool",
         "id": 13
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "full": 0,
          "increment": 1,
          "part": 2
         }
        }
       }
      },
      "NetworkPosition": {
       "fields": {
        "source": {
         "type": "string",
         "id": 1
        },
        "index": {
         "type": "uint64",
         "id": 2
        },
        "groups": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "network_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        }
       }
      },
      "NetworkChanges": {
       "fields": {
        "update_networks": {
         "rule": "repeated",
         "type": "NodeNetwork",
         "id": 1
        },
        "remove_networks": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "update_endpoints": {
         "rule": "repeated",
         "type": "NetworkEndpoint",
         "id": 3
        },
        "remove_endpoints": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "update_services": {
         "rule": "repeated",
         "type": "NetworkService",
         "id": 5
        },
        "remove_services": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        },
        "update_ports": {
         "rule": "repeated",
         "type": "PublishedPort",
         "id": 7
        },
        "remove_ports": {
         "rule": "repeated",
         "type": "string",
         "id": 8
        },
        "update_peers": {
         "rule": "repeated",
         "type": "NetworkPeer",
         "id": 9
        },
        "remove_peers": {
         "rule": "repeated",
         "type": "string",
         "id": 10
        },
        "update_proxies": {
         "rule": "repeated",
         "type": "ProxyRecord",
         "id": 11
        },
        "remove_proxies": {
         "rule": "repeated",
         "type": "string",
         "id": 12
        },
        "update_routes": {
         "rule": "repeated",
         "type": "RoutedService",
         "id": 13
        },
        "remove_routes": {
         "rule": "repeated",
         "type": "string",
         "id": 14
        },
        "update_targets": {
         "rule": "repeated",
         "type": "RouteTarget",
         "id": 15
        },
        "remove_targets": {
         "rule": "repeated",
         "type": "string",
         "id": 16
        },
        "update_certificates": {
         "rule": "repeated",
         "type": "ServedCertificate",
         "id": 17
        },
        "remove_certificates": {
         "rule": "repeated",
         "type": "string",
         "id": 18
        },
        "update_lost": {
         "rule": "repeated",
         "type": "LostTarget",
         "id": 19
        },
        "remove_lost": {
         "rule": "repeated",
         "type": "string",
         "id": 20
        }
       }
      },
      "NodeNetwork": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "name": {
         "type": "string",
         "id": 2
        },
        "vni": {
         "type": "uint32",
         "id": 3
        },
        "ipam": {
         "rule": "repeated",
         "type": "IpamConfig",
         "id": 4
        },
        "internal": {
         "type": "bool",
         "id": 5
        },
        "attachable": {
         "type": "bool",
         "id": 6
        },
        "ingress": {
         "type": "bool",
         "id": 7
        },
        "options": {
         "keyType": "string",
         "type": "string",
         "id": 8
        },
        "labels": {
         "keyType": "string",
         "type": "string",
         "id": 9
        },
        "range": {
         "type": "string",
         "id": 10
        },
        "node_address": {
         "type": "string",
         "id": 11
        },
        "data_path_port": {
         "type": "uint32",
         "id": 12
        },
        "node_address6": {
         "type": "string",
         "id": 13
        },
        "extension": {
         "type": "bool",
         "id": 14
        },
        "encryption": {
         "type": "Encryption.Mode",
         "id": 30
        },
        "behind_nat": {
         "type": "bool",
         "id": 31
        }
       }
      },
      "NetworkEndpoint": {
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        },
        "network_id": {
         "type": "string",
         "id": 2
        },
        "task_id": {
         "type": "string",
         "id": 3
        },
        "service_id": {
         "type": "string",
         "id": 4
        },
        "node_id": {
         "type": "string",
         "id": 5
        },
        "name": {
         "type": "string",
         "id": 6
        },
        "addresses": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        },
        "mac": {
         "type": "string",
         "id": 8
        },
        "aliases": {
         "rule": "repeated",
         "type": "string",
         "id": 9
        },
        "serving": {
         "type": "bool",
         "id": 10
        },
        "lasting_names": {
         "rule": "repeated",
         "type": "string",
         "id": 11
        },
        "replaced": {
         "type": "bool",
         "id": 12
        }
       }
      },
      "NetworkService": {
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        },
        "network_id": {
         "type": "string",
         "id": 2
        },
        "service_id": {
         "type": "string",
         "id": 3
        },
        "name": {
         "type": "string",
         "id": 4
        },
        "aliases": {
         "rule": "repeated",
         "type": "string",
         "id": 5
        },
        "virtual_ip": {
         "type": "string",
         "id": 6
        },
        "sticky": {
         "type": "bool",
         "id": 7
        },
        "checked_by_name": {
         "type": "bool",
         "id": 8
        }
       }
      },
      "PublishedPort": {
       "fields": {
        "key": {
         "type": "string",
         "id": 1
        },
        "service_id": {
         "type": "string",
         "id": 2
        },
        "protocol": {
         "type": "PortConfig.Protocol",
         "id": 3
        },
        "published_port": {
         "type": "uint32",
         "id": 4
        },
        "target_port": {
         "type": "uint32",
         "id": 5
        },
        "host_ip": {
         "type": "string",
         "id": 6
        },
        "sticky": {
         "type": "bool",
         "id": 7
        }
       }
      },
      "NetworkPeer": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "addr": {
         "type": "string",
         "id": 2
        },
        "ingress_address": {
         "type": "string",
         "id": 3
        },
        "mtu": {
         "type": "uint32",
         "id": 50
        },
        "ingress_mac": {
         "type": "string",
         "id": 4
        },
        "wireguard_key": {
         "type": "string",
         "id": 5
        },
        "ingress_address6": {
         "type": "string",
         "id": 6
        },
        "encryption": {
         "type": "EncryptionStatus.State",
         "id": 30
        },
        "other_addrs": {
         "rule": "repeated",
         "type": "string",
         "id": 31
        }
       }
      },
      "StatusAck": {
       "fields": {
        "sequence": {
         "type": "uint64",
         "id": 1
        }
       }
      },
      "ManagerList": {
       "fields": {
        "addrs": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "role": {
         "type": "NodeSpec.Role",
         "id": 2
        },
        "notice": {
         "type": "string",
         "id": 3
        },
        "roots": {
         "type": "bytes",
         "id": 4
        },
        "roots_within": {
         "type": "uint32",
         "id": 5
        },
        "may_read": {
         "type": "bool",
         "id": 6
        }
       }
      },
      "NetworkCheck": {
       "fields": {
        "check_id": {
         "type": "string",
         "id": 1
        },
        "ports": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "peer_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 50
        }
       }
      },
      "LogRules": {
       "fields": {
        "retention": {
         "type": "LogRetention",
         "id": 1
        },
        "unkept_service_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "purges": {
         "rule": "repeated",
         "type": "LogPurge",
         "id": 3
        }
       }
      },
      "LogRequest": {
       "fields": {
        "subscription_id": {
         "type": "string",
         "id": 1
        },
        "task_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "options": {
         "type": "LogOptions",
         "id": 3
        }
       }
      },
      "LogCancel": {
       "fields": {
        "subscription_id": {
         "type": "string",
         "id": 1
        }
       }
      },
      "LogOptions": {
       "fields": {
        "follow": {
         "type": "bool",
         "id": 1
        },
        "tail": {
         "type": "int64",
         "id": 2
        },
        "since": {
         "type": "string",
         "id": 3
        },
        "stdout": {
         "type": "bool",
         "id": 4
        },
        "stderr": {
         "type": "bool",
         "id": 5
        }
       }
      },
      "LogPublication": {
       "fields": {
        "subscription_id": {
         "type": "string",
         "id": 1
        },
        "lines": {
         "rule": "repeated",
         "type": "LogLine",
         "id": 2
        },
        "ended_task_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "err": {
         "type": "string",
         "id": 4
        }
       }
      },
      "LogLine": {
       "fields": {
        "task_id": {
         "type": "string",
         "id": 1
        },
        "node_id": {
         "type": "string",
         "id": 2
        },
        "timestamp": {
         "type": "string",
         "id": 3
        },
        "stream": {
         "type": "Stream",
         "id": 4
        },
        "data": {
         "type": "bytes",
         "id": 5
        }
       },
       "nested": {
        "Stream": {
         "values": {
          "stdout": 0,
          "stderr": 1
         }
        }
       }
      },
      "PublishLogsResponse": {
       "fields": {}
      },
      "Use": {
       "oneofs": {
        "_cpu": {
         "oneof": [
          "cpu"
         ]
        },
        "_memory": {
         "oneof": [
          "memory"
         ]
        },
        "_received": {
         "oneof": [
          "received"
         ]
        },
        "_sent": {
         "oneof": [
          "sent"
         ]
        },
        "_read": {
         "oneof": [
          "read"
         ]
        },
        "_written": {
         "oneof": [
          "written"
         ]
        }
       },
       "fields": {
        "cpu": {
         "type": "double",
         "id": 1,
         "options": {
          "proto3_optional": true
         }
        },
        "memory": {
         "type": "double",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        },
        "received": {
         "type": "double",
         "id": 3,
         "options": {
          "proto3_optional": true
         }
        },
        "sent": {
         "type": "double",
         "id": 4,
         "options": {
          "proto3_optional": true
         }
        },
        "read": {
         "type": "double",
         "id": 5,
         "options": {
          "proto3_optional": true
         }
        },
        "written": {
         "type": "double",
         "id": 6,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "Sample": {
       "oneofs": {
        "_sent_at": {
         "oneof": [
          "sent_at"
         ]
        }
       },
       "fields": {
        "age": {
         "type": "uint32",
         "id": 1
        },
        "host": {
         "type": "HostSample",
         "id": 2
        },
        "tasks": {
         "rule": "repeated",
         "type": "TaskSample",
         "id": 3
        },
        "requests": {
         "rule": "repeated",
         "type": "RequestSample",
         "id": 4
        },
        "sent_at": {
         "type": "double",
         "id": 5,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "RequestSample": {
       "oneofs": {
        "_latency": {
         "oneof": [
          "latency"
         ]
        }
       },
       "fields": {
        "service_id": {
         "type": "string",
         "id": 1
        },
        "canary": {
         "type": "bool",
         "id": 2
        },
        "seconds": {
         "type": "double",
         "id": 3
        },
        "requests": {
         "type": "uint64",
         "id": 4
        },
        "errors": {
         "type": "uint64",
         "id": 5
        },
        "latency": {
         "type": "double",
         "id": 6,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "TaskSample": {
       "fields": {
        "task_id": {
         "type": "string",
         "id": 1
        },
        "use": {
         "type": "Use",
         "id": 2
        }
       }
      },
      "HostSample": {
       "oneofs": {
        "_load": {
         "oneof": [
          "load"
         ]
        },
        "_memory_total": {
         "oneof": [
          "memory_total"
         ]
        },
        "_anonymous": {
         "oneof": [
          "anonymous"
         ]
        }
       },
       "fields": {
        "use": {
         "type": "Use",
         "id": 1
        },
        "load": {
         "type": "double",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        },
        "memory_total": {
         "type": "double",
         "id": 3,
         "options": {
          "proto3_optional": true
         }
        },
        "engine_disk": {
         "type": "DiskFill",
         "id": 4
        },
        "state_disk": {
         "type": "DiskFill",
         "id": 5
        },
        "anonymous": {
         "type": "WrittenVolumes",
         "id": 6,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "WrittenVolumes": {
       "fields": {
        "volumes": {
         "rule": "repeated",
         "type": "AnonymousVolume",
         "id": 1
        }
       }
      },
      "DiskFill": {
       "fields": {
        "used": {
         "type": "double",
         "id": 1
        },
        "total": {
         "type": "double",
         "id": 2
        },
        "fillers": {
         "rule": "repeated",
         "type": "DiskFiller",
         "id": 3
        }
       }
      },
      "DiskFiller": {
       "fields": {
        "kind": {
         "type": "string",
         "id": 1
        },
        "name": {
         "type": "string",
         "id": 2
        },
        "service": {
         "type": "string",
         "id": 3
        },
        "bytes": {
         "type": "double",
         "id": 4
        },
        "is_unlimited": {
         "type": "bool",
         "id": 5
        }
       }
      },
      "AnonymousVolume": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "node_id": {
         "type": "string",
         "id": 2
        },
        "service": {
         "type": "string",
         "id": 3
        },
        "slot": {
         "type": "string",
         "id": 4
        },
        "target": {
         "type": "string",
         "id": 5
        },
        "is_written": {
         "type": "bool",
         "id": 6
        },
        "written_bytes": {
         "type": "double",
         "id": 7
        },
        "kept_until": {
         "type": "string",
         "id": 8
        }
       }
      },
      "ListAnonymousVolumesRequest": {
       "fields": {
        "services": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "node_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "ListAnonymousVolumesResponse": {
       "fields": {
        "volumes": {
         "rule": "repeated",
         "type": "AnonymousVolume",
         "id": 1
        }
       }
      },
      "FindImageVolumesRequest": {
       "fields": {
        "images": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "FindImageVolumesResponse": {
       "fields": {
        "images": {
         "rule": "repeated",
         "type": "ImageVolumes",
         "id": 1
        }
       }
      },
      "ImageVolumes": {
       "fields": {
        "image": {
         "type": "string",
         "id": 1
        },
        "targets": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "Tunnels": {
       "methods": {
        "RequestTunnel": {
         "requestType": "TunnelRequest",
         "responseType": "RequestTunnelResponse"
        },
        "NoteVisit": {
         "requestType": "Visit",
         "responseType": "NoteVisitResponse"
        }
       }
      },
      "TunnelRequest": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "node_id": {
         "type": "string",
         "id": 2
        },
        "manager_addr": {
         "type": "string",
         "id": 3
        }
       }
      },
      "RequestTunnelResponse": {
       "fields": {}
      },
      "Visit": {
       "fields": {
        "container_id": {
         "type": "string",
         "id": 1
        },
        "action": {
         "type": "string",
         "id": 2
        },
        "attributes": {
         "keyType": "string",
         "type": "string",
         "id": 3
        },
        "time": {
         "type": "string",
         "id": 4
        }
       }
      },
      "NoteVisitResponse": {
       "fields": {}
      },
      "FindComposeProjectsRequest": {
       "fields": {
        "volumes": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "is_quick": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "FindComposeProjectsResponse": {
       "fields": {
        "projects": {
         "rule": "repeated",
         "type": "ComposeProject",
         "id": 1
        },
        "existing_volumes": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "ComposeProject": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "node": {
         "type": "string",
         "id": 2
        },
        "folder": {
         "type": "string",
         "id": 3
        },
        "containers": {
         "rule": "repeated",
         "type": "ComposeContainer",
         "id": 4
        },
        "volumes": {
         "rule": "repeated",
         "type": "ComposeVolume",
         "id": 5
        }
       }
      },
      "ComposeContainer": {
       "fields": {
        "service": {
         "type": "string",
         "id": 1
        },
        "is_running": {
         "type": "bool",
         "id": 2
        },
        "mounts": {
         "rule": "repeated",
         "type": "ComposeMount",
         "id": 3
        },
        "ports": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        }
       }
      },
      "ComposeMount": {
       "fields": {
        "type": {
         "type": "string",
         "id": 1
        },
        "source": {
         "type": "string",
         "id": 2
        },
        "target": {
         "type": "string",
         "id": 3
        },
        "read_only": {
         "type": "bool",
         "id": 4
        }
       }
      },
      "ComposeVolume": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "key": {
         "type": "string",
         "id": 2
        }
       }
      },
      "DnsZone": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "spec": {
         "type": "DnsZoneSpec",
         "id": 5
        },
        "status": {
         "type": "DnsZoneStatus",
         "id": 6
        },
        "takeovers": {
         "rule": "repeated",
         "type": "DnsTakeover",
         "id": 7
        },
        "spec_version": {
         "type": "Version",
         "id": 8
        }
       }
      },
      "DnsZoneSpec": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "access": {
         "type": "DnsAccess",
         "id": 2
        },
        "keeps": {
         "type": "Keeps",
         "id": 3
        },
        "names": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "ttl": {
         "type": "uint32",
         "id": 5
        },
        "proxied": {
         "type": "bool",
         "id": 6
        },
        "deploy_names": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        }
       },
       "nested": {
        "Keeps": {
         "values": {
          "routes": 0,
          "names": 1,
          "nothing": 2
         }
        }
       }
      },
      "DnsAccess": {
       "fields": {
        "provider": {
         "type": "Provider",
         "id": 1
        },
        "server": {
         "type": "string",
         "id": 2
        },
        "secret": {
         "type": "string",
         "id": 3
        },
        "ca_certificate": {
         "type": "string",
         "id": 4
        }
       },
       "nested": {
        "Provider": {
         "values": {
          "cloudflare": 0,
          "rfc2136": 1,
          "webhook": 2
         }
        }
       }
      },
      "DnsZoneStatus": {
       "fields": {
        "addresses": {
         "rule": "repeated",
         "type": "DnsAddress",
         "id": 1
        },
        "names": {
         "rule": "repeated",
         "type": "DnsName",
         "id": 2
        },
        "failure": {
         "type": "string",
         "id": 3
        },
        "failing_since": {
         "type": "string",
         "id": 4
        },
        "is_denied": {
         "type": "bool",
         "id": 5
        }
       }
      },
      "DnsAddress": {
       "fields": {
        "address": {
         "type": "string",
         "id": 1
        },
        "is_published": {
         "type": "bool",
         "id": 2
        },
        "failing_since": {
         "type": "string",
         "id": 3
        },
        "lapses": {
         "type": "uint32",
         "id": 4
        },
        "lapsed_at": {
         "type": "string",
         "id": 5
        },
        "cached_until": {
         "type": "string",
         "id": 6
        }
       }
      },
      "DnsName": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "state": {
         "type": "State",
         "id": 2
        },
        "detail": {
         "type": "string",
         "id": 3
        },
        "unused_since": {
         "type": "string",
         "id": 4
        }
       },
       "nested": {
        "State": {
         "values": {
          "kept": 0,
          "waiting": 1,
          "foreign": 2,
          "forbidden": 3,
          "failed": 4,
          "unused": 5
         }
        }
       }
      },
      "DnsRecord": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "type": {
         "type": "string",
         "id": 2
        },
        "value": {
         "type": "string",
         "id": 3
        },
        "ttl": {
         "type": "uint32",
         "id": 4
        },
        "proxied": {
         "type": "bool",
         "id": 5
        }
       }
      },
      "DnsTakeover": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "records": {
         "rule": "repeated",
         "type": "DnsRecord",
         "id": 2
        }
       }
      },
      "AddDnsZoneRequest": {
       "fields": {
        "spec": {
         "type": "DnsZoneSpec",
         "id": 1
        }
       }
      },
      "UpdateDnsZoneRequest": {
       "fields": {
        "ref": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "uint64",
         "id": 2
        },
        "spec": {
         "type": "DnsZoneSpec",
         "id": 3
        }
       }
      },
      "ListDnsZonesRequest": {
       "fields": {}
      },
      "ListDnsZonesResponse": {
       "fields": {
        "zones": {
         "rule": "repeated",
         "type": "DnsZone",
         "id": 1
        },
        "nodes": {
         "rule": "repeated",
         "type": "DnsNodeReport",
         "id": 2
        }
       }
      },
      "DnsNodeReport": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "node_name": {
         "type": "string",
         "id": 2
        },
        "addresses": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "obstacle": {
         "type": "string",
         "id": 4
        }
       }
      },
      "RemoveDnsZoneResponse": {
       "fields": {}
      },
      "TakeDnsNameRequest": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "plan": {
         "type": "string",
         "id": 2
        }
       }
      },
      "TakeDnsNameResponse": {
       "fields": {
        "zone": {
         "type": "string",
         "id": 1
        },
        "remove": {
         "rule": "repeated",
         "type": "DnsRecord",
         "id": 2
        },
        "add": {
         "rule": "repeated",
         "type": "DnsRecord",
         "id": 3
        },
        "hidden": {
         "rule": "repeated",
         "type": "DnsRecord",
         "id": 4
        },
        "plan": {
         "type": "string",
         "id": 5
        }
       }
      },
      "Filesets": {
       "methods": {
        "Read": {
         "requestType": "ReadFilesetRequest",
         "responseType": "FilesetChunk"
        },
        "Replicate": {
         "requestType": "FilesetRef",
         "responseType": "ReplicateFilesetResponse"
        }
       }
      },
      "FilesetRef": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "digest": {
         "type": "string",
         "id": 2
        }
       }
      },
      "ReadFilesetRequest": {
       "fields": {
        "fileset": {
         "type": "FilesetRef",
         "id": 1
        },
        "offset": {
         "type": "uint64",
         "id": 2
        }
       }
      },
      "FilesetChunk": {
       "fields": {
        "data": {
         "type": "bytes",
         "id": 1
        },
        "is_last": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "ReplicateFilesetResponse": {
       "fields": {}
      },
      "CommitFilesetsRequest": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "digests": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "CommitFilesetsResponse": {
       "fields": {
        "missing": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "UploadFilesetRequest": {
       "fields": {
        "fileset": {
         "type": "FilesetRef",
         "id": 1
        },
        "upload_id": {
         "type": "string",
         "id": 2
        },
        "offset": {
         "type": "uint64",
         "id": 3
        },
        "chunk": {
         "type": "FilesetChunk",
         "id": 4
        }
       }
      },
      "UploadFilesetResponse": {
       "fields": {}
      },
      "PreviewFilesetRequest": {
       "fields": {
        "fileset": {
         "type": "FilesetRef",
         "id": 1
        },
        "manifest": {
         "type": "bytes",
         "id": 2
        },
        "deployed_digest": {
         "type": "string",
         "id": 3
        },
        "volume": {
         "type": "string",
         "id": 4
        }
       }
      },
      "PreviewFilesetResponse": {
       "fields": {
        "added": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        },
        "changed": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "removed": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "conflicts": {
         "rule": "repeated",
         "type": "MergeConflict",
         "id": 4
        },
        "unanswered_nodes": {
         "rule": "repeated",
         "type": "string",
         "id": 5
        }
       }
      },
      "MergeConflict": {
       "fields": {
        "path": {
         "type": "string",
         "id": 1
        },
        "cause": {
         "type": "Cause",
         "id": 2
        }
       },
       "nested": {
        "Cause": {
         "values": {
          "written": 0,
          "deleted": 1,
          "data": 2
         }
        }
       }
      },
      "FindProjectVolumesRequest": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "names": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "FindProjectVolumesResponse": {
       "fields": {
        "volumes": {
         "rule": "repeated",
         "type": "ProjectVolume",
         "id": 1
        }
       }
      },
      "ProjectVolume": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "has_data": {
         "type": "bool",
         "id": 2
        },
        "is_seeded": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "LogScope": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "service_names": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        },
        "task_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "slot": {
         "type": "uint32",
         "id": 4
        }
       }
      },
      "LogFilter": {
       "fields": {
        "pattern": {
         "type": "string",
         "id": 1
        },
        "ignore_case": {
         "type": "bool",
         "id": 2
        },
        "since": {
         "type": "string",
         "id": 3
        },
        "until": {
         "type": "string",
         "id": 4
        },
        "stdout": {
         "type": "bool",
         "id": 5
        },
        "stderr": {
         "type": "bool",
         "id": 6
        },
        "requests": {
         "type": "bool",
         "id": 7
        }
       }
      },
      "SearchLogsRequest": {
       "fields": {
        "scope": {
         "type": "LogScope",
         "id": 1
        },
        "filter": {
         "type": "LogFilter",
         "id": 2
        },
        "newest_first": {
         "type": "bool",
         "id": 3
        },
        "limit": {
         "type": "uint64",
         "id": 4
        },
        "spans": {
         "type": "uint32",
         "id": 5
        },
        "task_limit": {
         "type": "uint64",
         "id": 6
        }
       }
      },
      "SearchLogsResponse": {
       "fields": {
        "origins": {
         "rule": "repeated",
         "type": "LogOrigin",
         "id": 1
        },
        "lines": {
         "rule": "repeated",
         "type": "LogLine",
         "id": 2
        },
        "gaps": {
         "rule": "repeated",
         "type": "LogGap",
         "id": 3
        },
        "missing": {
         "rule": "repeated",
         "type": "MissingLogs",
         "id": 4
        },
        "counts": {
         "rule": "repeated",
         "type": "uint64",
         "id": 5
        },
        "notes": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        }
       }
      },
      "LogOrigin": {
       "fields": {
        "task_id": {
         "type": "string",
         "id": 1
        },
        "node_id": {
         "type": "string",
         "id": 2
        },
        "service_id": {
         "type": "string",
         "id": 3
        },
        "service_name": {
         "type": "string",
         "id": 4
        },
        "stack": {
         "type": "string",
         "id": 5
        },
        "slot": {
         "type": "uint32",
         "id": 6
        }
       }
      },
      "LogGap": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "service_name": {
         "type": "string",
         "id": 2
        },
        "since": {
         "type": "string",
         "id": 3
        },
        "until": {
         "type": "string",
         "id": 4
        },
        "cause": {
         "type": "Cause",
         "id": 5
        }
       },
       "nested": {
        "Cause": {
         "values": {
          "evicted": 0,
          "rotated": 1,
          "disk_full": 2,
          "purged": 3,
          "lost": 4
         }
        }
       }
      },
      "MissingLogs": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "message": {
         "type": "string",
         "id": 2
        }
       }
      },
      "PurgeLogsRequest": {
       "fields": {
        "service_names": {
         "rule": "repeated",
         "type": "string",
         "id": 1
        }
       }
      },
      "PurgeLogsResponse": {
       "fields": {
        "pending": {
         "rule": "repeated",
         "type": "MissingLogs",
         "id": 1
        }
       }
      },
      "StackBackup": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "version": {
         "type": "Version",
         "id": 2
        },
        "created_at": {
         "type": "string",
         "id": 3
        },
        "updated_at": {
         "type": "string",
         "id": 4
        },
        "status": {
         "type": "BackupStatus",
         "id": 5
        },
        "operation": {
         "type": "StackOperation",
         "id": 6
        },
        "history": {
         "rule": "repeated",
         "type": "StackOperation",
         "id": 7
        },
        "ancestors": {
         "rule": "repeated",
         "type": "string",
         "id": 8
        }
       }
      },
      "StackOperation": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "kind": {
         "type": "Kind",
         "id": 2
        },
        "state": {
         "type": "VolumeOperation.State",
         "id": 3
        },
        "phase": {
         "type": "Phase",
         "id": 4
        },
        "requested_at": {
         "type": "string",
         "id": 5
        },
        "ended_at": {
         "type": "string",
         "id": 6
        },
        "automatic": {
         "type": "bool",
         "id": 7
        },
        "author": {
         "type": "string",
         "id": 8
        },
        "message": {
         "type": "string",
         "id": 9
        },
        "progress": {
         "type": "VolumeProgress",
         "id": 10
        },
        "paused": {
         "type": "int64",
         "id": 11
        },
        "accept": {
         "type": "bool",
         "id": 12
        },
        "suspect": {
         "type": "bool",
         "id": 13
        },
        "set": {
         "type": "BackupSet",
         "id": 14
        },
        "allow_egress": {
         "type": "bool",
         "id": 15
        },
        "drop_constraints": {
         "type": "bool",
         "id": 21
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 16
        },
        "volumes": {
         "rule": "repeated",
         "type": "SetVolume",
         "id": 17
        },
        "services": {
         "rule": "repeated",
         "type": "Service",
         "id": 18
        },
        "kept_sets": {
         "rule": "repeated",
         "type": "string",
         "id": 19
        },
        "cancelled": {
         "type": "bool",
         "id": 20
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "backup": 0,
          "restore": 1,
          "test": 2
         }
        },
        "Phase": {
         "values": {
          "preparing": 0,
          "copying": 1,
          "storing": 2,
          "replacing": 3,
          "starting": 4,
          "removing": 5
         }
        }
       }
      },
      "BackupSet": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "stack": {
         "type": "string",
         "id": 2
        },
        "target": {
         "type": "string",
         "id": 3
        },
        "cluster_id": {
         "type": "string",
         "id": 4
        },
        "snapshot": {
         "type": "string",
         "id": 5
        },
        "time": {
         "type": "string",
         "id": 6
        },
        "revision": {
         "type": "uint64",
         "id": 7
        },
        "release": {
         "type": "string",
         "id": 8
        },
        "bytes": {
         "type": "uint64",
         "id": 9
        },
        "suspect": {
         "type": "bool",
         "id": 10
        },
        "ancestors": {
         "rule": "repeated",
         "type": "string",
         "id": 11
        }
       }
      },
      "SetManifest": {
       "fields": {
        "feature_level": {
         "type": "uint32",
         "id": 1
        },
        "set": {
         "type": "BackupSet",
         "id": 2
        },
        "services": {
         "rule": "repeated",
         "type": "Service",
         "id": 3
        },
        "networks": {
         "rule": "repeated",
         "type": "Network",
         "id": 4
        },
        "secrets": {
         "rule": "repeated",
         "type": "Secret",
         "id": 5
        },
        "configs": {
         "rule": "repeated",
         "type": "Config",
         "id": 6
        },
        "volumes": {
         "rule": "repeated",
         "type": "SetVolume",
         "id": 7
        },
        "images": {
         "rule": "repeated",
         "type": "SetImage",
         "id": 8
        }
       }
      },
      "SetVolume": {
       "fields": {
        "id": {
         "type": "string",
         "id": 1
        },
        "name": {
         "type": "string",
         "id": 2
        },
        "services": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "policy": {
         "type": "VolumePolicy",
         "id": 4
        },
        "node": {
         "type": "string",
         "id": 5
        },
        "backup": {
         "type": "BackupChoice",
         "id": 6
        },
        "bytes": {
         "type": "uint64",
         "id": 7
        }
       }
      },
      "SetImage": {
       "fields": {
        "name": {
         "type": "string",
         "id": 1
        },
        "config": {
         "type": "string",
         "id": 2
        }
       }
      },
      "BackupStackRequest": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "accept": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "ListStackBackupsRequest": {
       "fields": {}
      },
      "ListStackBackupsResponse": {
       "fields": {
        "stacks": {
         "rule": "repeated",
         "type": "StackBackup",
         "id": 1
        }
       }
      },
      "ListBackupSetsRequest": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "target": {
         "type": "string",
         "id": 2
        }
       }
      },
      "ListBackupSetsResponse": {
       "fields": {
        "sets": {
         "rule": "repeated",
         "type": "BackupSet",
         "id": 1
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "RestoreStackRequest": {
       "fields": {
        "stack": {
         "type": "string",
         "id": 1
        },
        "target": {
         "type": "string",
         "id": 2
        },
        "cluster_id": {
         "type": "string",
         "id": 3
        },
        "set": {
         "type": "string",
         "id": 4
        },
        "at": {
         "type": "string",
         "id": 5
        },
        "copy_name": {
         "type": "string",
         "id": 6
        },
        "allow_egress": {
         "type": "bool",
         "id": 7
        },
        "test": {
         "type": "bool",
         "id": 8
        },
        "replace": {
         "type": "bool",
         "id": 9
        },
        "dry_run": {
         "type": "bool",
         "id": 10
        },
        "drop_constraints": {
         "type": "bool",
         "id": 11
        }
       }
      },
      "RestoreStackResponse": {
       "fields": {
        "set": {
         "type": "BackupSet",
         "id": 1
        },
        "stack": {
         "type": "string",
         "id": 2
        },
        "steps": {
         "rule": "repeated",
         "type": "Step",
         "id": 3
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "replaces": {
         "type": "bool",
         "id": 5
        },
        "operation_id": {
         "type": "string",
         "id": 6
        }
       },
       "nested": {
        "Step": {
         "fields": {
          "kind": {
           "type": "string",
           "id": 1
          },
          "name": {
           "type": "string",
           "id": 2
          },
          "action": {
           "type": "string",
           "id": 3
          },
          "detail": {
           "type": "string",
           "id": 4
          }
         }
        }
       }
      },
      "Relay": {
       "methods": {
        "Connect": {
         "requestType": "RelayBatch",
         "requestStream": true,
         "responseType": "RelayBatch",
         "responseStream": true
        }
       }
      },
      "RelayBatch": {
       "fields": {
        "messages": {
         "rule": "repeated",
         "type": "bytes",
         "id": 1
        }
       }
      },
      "ToLeader": {
       "oneofs": {
        "message": {
         "oneof": [
          "beat",
          "arrival",
          "said",
          "checked",
          "busy",
          "departure",
          "question",
          "answer"
         ]
        }
       },
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "session_id": {
         "type": "string",
         "id": 2
        },
        "beat": {
         "type": "RelayBeat",
         "id": 3
        },
        "arrival": {
         "type": "SessionArrival",
         "id": 4
        },
        "said": {
         "type": "AgentMessage",
         "id": 5
        },
        "checked": {
         "type": "CheckedNetworks",
         "id": 6
        },
        "busy": {
         "type": "SessionBusy",
         "id": 7
        },
        "departure": {
         "type": "SessionDeparture",
         "id": 8
        },
        "question": {
         "type": "InForceQuestion",
         "id": 9
        },
        "answer": {
         "type": "InForceAnswer",
         "id": 10
        }
       }
      },
      "FromLeader": {
       "oneofs": {
        "message": {
         "oneof": [
          "beat",
          "admitted",
          "end",
          "stored",
          "tell",
          "question",
          "answer"
         ]
        }
       },
       "fields": {
        "session_id": {
         "type": "string",
         "id": 1
        },
        "beat": {
         "type": "StoreIndex",
         "id": 2
        },
        "admitted": {
         "type": "StoreIndex",
         "id": 3
        },
        "end": {
         "type": "SessionEnd",
         "id": 4
        },
        "stored": {
         "type": "StatusAck",
         "id": 5
        },
        "tell": {
         "type": "bytes",
         "id": 6
        },
        "question": {
         "type": "InForceQuestion",
         "id": 7
        },
        "answer": {
         "type": "InForceAnswer",
         "id": 8
        }
       }
      },
      "RelayBeat": {
       "fields": {
        "late_sessions": {
         "type": "uint32",
         "id": 1
        }
       }
      },
      "StoreIndex": {
       "fields": {
        "index": {
         "type": "uint64",
         "id": 1
        }
       }
      },
      "SessionArrival": {
       "fields": {
        "addr": {
         "type": "string",
         "id": 1
        },
        "start": {
         "type": "string",
         "id": 2
        },
        "is_copy": {
         "type": "bool",
         "id": 3
        },
        "description": {
         "type": "NodeDescription",
         "id": 4
        },
        "continues": {
         "type": "bool",
         "id": 5
        }
       }
      },
      "CheckedNetworks": {
       "fields": {
        "report": {
         "type": "NetworkReport",
         "id": 1
        },
        "index": {
         "type": "uint64",
         "id": 2
        }
       }
      },
      "SessionBusy": {
       "fields": {
        "is_busy": {
         "type": "bool",
         "id": 1
        }
       }
      },
      "SessionDeparture": {
       "fields": {
        "cause": {
         "type": "Cause",
         "id": 1
        },
        "detail": {
         "type": "string",
         "id": 2
        }
       },
       "nested": {
        "Cause": {
         "values": {
          "closed": 0,
          "silent": 1,
          "invalid": 2
         }
        }
       }
      },
      "SessionEnd": {
       "fields": {
        "code": {
         "type": "string",
         "id": 1
        },
        "text": {
         "type": "string",
         "id": 2
        },
        "manager": {
         "type": "string",
         "id": 3
        }
       }
      },
      "InForceQuestion": {
       "fields": {
        "id": {
         "type": "uint64",
         "id": 1
        },
        "index": {
         "type": "uint64",
         "id": 2
        },
        "network_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "task_ids": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        }
       }
      },
      "InForceAnswer": {
       "fields": {
        "id": {
         "type": "uint64",
         "id": 1
        }
       }
      },
      "NodeCa": {
       "methods": {
        "GetRootCaCertificate": {
         "requestType": "GetRootCaCertificateRequest",
         "responseType": "GetRootCaCertificateResponse"
        },
        "CompareClocks": {
         "requestType": "ClockReading",
         "responseType": "ClockReading"
        },
        "IssueNodeCertificate": {
         "requestType": "IssueNodeCertificateRequest",
         "responseType": "IssueNodeCertificateResponse"
        }
       }
      },
      "ClockReading": {
       "fields": {
        "time": {
         "type": "double",
         "id": 1
        }
       }
      },
      "GetRootCaCertificateRequest": {
       "fields": {}
      },
      "GetRootCaCertificateResponse": {
       "fields": {
        "certificate": {
         "type": "bytes",
         "id": 1
        }
       }
      },
      "IssueNodeCertificateRequest": {
       "fields": {
        "token": {
         "type": "string",
         "id": 1
        },
        "csr": {
         "type": "bytes",
         "id": 2
        },
        "availability": {
         "type": "NodeSpec.Availability",
         "id": 3
        },
        "takes_chain": {
         "type": "bool",
         "id": 4
        }
       }
      },
      "IssueNodeCertificateResponse": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "role": {
         "type": "NodeSpec.Role",
         "id": 2
        },
        "cluster_id": {
         "type": "string",
         "id": 3
        },
        "certificate": {
         "type": "bytes",
         "id": 4
        },
        "root_certificate": {
         "type": "bytes",
         "id": 5
        }
       }
      },
      "LocalNode": {
       "methods": {
        "GetStatus": {
         "requestType": "GetStatusRequest",
         "responseType": "LocalStatus"
        },
        "Init": {
         "requestType": "InitRequest",
         "responseType": "InitResponse"
        },
        "Join": {
         "requestType": "JoinRequest",
         "responseType": "JoinResponse"
        },
        "Leave": {
         "requestType": "LeaveRequest",
         "responseType": "LeaveResponse"
        },
        "Unlock": {
         "requestType": "UnlockRequest",
         "responseType": "UnlockResponse"
        },
        "Backup": {
         "requestType": "BackupRequest",
         "responseType": "BackupResponse",
         "responseStream": true
        },
        "Restore": {
         "requestType": "RestoreRequest",
         "requestStream": true,
         "responseType": "RestoreResponse"
        }
       }
      },
      "GetStatusRequest": {
       "fields": {}
      },
      "LocalStatus": {
       "fields": {
        "state": {
         "type": "State",
         "id": 1
        },
        "error": {
         "type": "string",
         "id": 2
        },
        "node_id": {
         "type": "string",
         "id": 3
        },
        "cluster_id": {
         "type": "string",
         "id": 4
        },
        "role": {
         "type": "NodeSpec.Role",
         "id": 5
        },
        "advertise_addr": {
         "type": "string",
         "id": 6
        },
        "managers": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        },
        "version": {
         "type": "string",
         "id": 8
        },
        "manager": {
         "type": "LocalManager",
         "id": 9
        }
       },
       "nested": {
        "State": {
         "values": {
          "inactive": 0,
          "pending": 1,
          "active": 2,
          "error": 3,
          "locked": 4
         }
        }
       }
      },
      "LocalManager": {
       "fields": {
        "leader": {
         "type": "bool",
         "id": 1
        },
        "quorum": {
         "type": "bool",
         "id": 2
        },
        "voter": {
         "type": "bool",
         "id": 3
        },
        "managers": {
         "type": "uint32",
         "id": 4
        }
       }
      },
      "InitRequest": {
       "fields": {
        "listen_addr": {
         "type": "string",
         "id": 1
        },
        "advertise_addr": {
         "type": "string",
         "id": 2
        },
        "data_path_addr": {
         "type": "string",
         "id": 3
        },
        "data_path_port": {
         "type": "uint32",
         "id": 4
        },
        "availability": {
         "type": "NodeSpec.Availability",
         "id": 5
        },
        "spec": {
         "type": "ClusterSpec",
         "id": 6
        },
        "force_new_cluster": {
         "type": "bool",
         "id": 7
        },
        "default_addr_pool": {
         "rule": "repeated",
         "type": "string",
         "id": 8
        },
        "default_addr_pool_mask_length": {
         "type": "uint32",
         "id": 9
        },
        "ipv6": {
         "type": "bool",
         "id": 10
        }
       }
      },
      "InitResponse": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "worker_join_token": {
         "type": "string",
         "id": 2
        },
        "manager_join_token": {
         "type": "string",
         "id": 3
        },
        "advertise_addr": {
         "type": "string",
         "id": 4
        },
        "unlock_key": {
         "type": "string",
         "id": 5
        },
        "former_managers": {
         "rule": "repeated",
         "type": "string",
         "id": 6
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        }
       }
      },
      "JoinRequest": {
       "fields": {
        "remote_addr": {
         "type": "string",
         "id": 1
        },
        "token": {
         "type": "string",
         "id": 2
        },
        "listen_addr": {
         "type": "string",
         "id": 3
        },
        "advertise_addr": {
         "type": "string",
         "id": 4
        },
        "data_path_addr": {
         "type": "string",
         "id": 5
        },
        "availability": {
         "type": "NodeSpec.Availability",
         "id": 6
        }
       }
      },
      "JoinResponse": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "role": {
         "type": "NodeSpec.Role",
         "id": 2
        },
        "known_already": {
         "type": "bool",
         "id": 3
        }
       }
      },
      "LeaveRequest": {
       "fields": {
        "force": {
         "type": "bool",
         "id": 1
        }
       }
      },
      "LeaveResponse": {
       "fields": {
        "notice": {
         "type": "string",
         "id": 1
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 2
        }
       }
      },
      "UnlockRequest": {
       "fields": {
        "unlock_key": {
         "type": "string",
         "id": 1
        }
       }
      },
      "UnlockResponse": {
       "fields": {}
      },
      "BackupRequest": {
       "fields": {}
      },
      "BackupResponse": {
       "fields": {
        "data": {
         "type": "bytes",
         "id": 1
        }
       }
      },
      "RestoreRequest": {
       "fields": {
        "options": {
         "type": "RestoreOptions",
         "id": 1
        },
        "data": {
         "type": "bytes",
         "id": 2
        }
       }
      },
      "RestoreOptions": {
       "fields": {
        "file": {
         "type": "string",
         "id": 1
        },
        "unlock_key": {
         "type": "string",
         "id": 2
        },
        "listen_addr": {
         "type": "string",
         "id": 3
        },
        "advertise_addr": {
         "type": "string",
         "id": 4
        },
        "data_path_addr": {
         "type": "string",
         "id": 5
        },
        "data_path_port": {
         "type": "uint32",
         "id": 6
        },
        "availability": {
         "type": "NodeSpec.Availability",
         "id": 7
        }
       }
      },
      "RestoreResponse": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "advertise_addr": {
         "type": "string",
         "id": 2
        },
        "same_node": {
         "type": "bool",
         "id": 3
        },
        "former_managers": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "known_addrs": {
         "rule": "repeated",
         "type": "string",
         "id": 5
        },
        "set_aside": {
         "type": "string",
         "id": 6
        },
        "warnings": {
         "rule": "repeated",
         "type": "string",
         "id": 7
        }
       }
      },
      "Membership": {
       "methods": {
        "Join": {
         "requestType": "JoinGroupRequest",
         "responseType": "JoinGroupResponse"
        }
       }
      },
      "JoinGroupRequest": {
       "fields": {
        "addr": {
         "type": "string",
         "id": 1
        },
        "empty": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "JoinGroupResponse": {
       "fields": {
        "group": {
         "type": "string",
         "id": 1
        },
        "managers": {
         "rule": "repeated",
         "type": "GroupMember",
         "id": 2
        }
       }
      },
      "GroupMember": {
       "fields": {
        "node_id": {
         "type": "string",
         "id": 1
        },
        "addr": {
         "type": "string",
         "id": 2
        }
       }
      },
      "Raft": {
       "methods": {
        "Stream": {
         "requestType": "RaftBatch",
         "requestStream": true,
         "responseType": "RaftStreamEnd"
        }
       }
      },
      "RaftBatch": {
       "fields": {
        "hello": {
         "type": "RaftHello",
         "id": 1
        },
        "messages": {
         "rule": "repeated",
         "type": "RaftMessage",
         "id": 2
        }
       }
      },
      "RaftStreamEnd": {
       "fields": {}
      },
      "RaftHello": {
       "fields": {
        "from": {
         "type": "string",
         "id": 1
        },
        "to": {
         "type": "string",
         "id": 2
        },
        "group": {
         "type": "string",
         "id": 3
        },
        "addr": {
         "type": "string",
         "id": 4
        },
        "life": {
         "type": "string",
         "id": 5
        }
       }
      },
      "RaftMessage": {
       "oneofs": {
        "message": {
         "oneof": [
          "vote",
          "vote_reply",
          "append",
          "append_reply",
          "heartbeat",
          "heartbeat_reply",
          "snapshot",
          "read",
          "read_reply",
          "timeout_now",
          "forward",
          "forward_reply",
          "snapshot_reply"
         ]
        }
       },
       "fields": {
        "term": {
         "type": "uint64",
         "id": 1
        },
        "vote": {
         "type": "RaftVote",
         "id": 2
        },
        "vote_reply": {
         "type": "RaftVoteReply",
         "id": 3
        },
        "append": {
         "type": "RaftAppend",
         "id": 4
        },
        "append_reply": {
         "type": "RaftAppendReply",
         "id": 5
        },
        "heartbeat": {
         "type": "RaftHeartbeat",
         "id": 6
        },
        "heartbeat_reply": {
         "type": "RaftHeartbeatReply",
         "id": 7
        },
        "snapshot": {
         "type": "RaftSnapshotChunk",
         "id": 8
        },
        "read": {
         "type": "RaftRead",
         "id": 9
        },
        "read_reply": {
         "type": "RaftReadReply",
         "id": 10
        },
        "timeout_now": {
         "type": "RaftTimeoutNow",
         "id": 11
        },
        "forward": {
         "type": "RaftForward",
         "id": 12
        },
        "forward_reply": {
         "type": "RaftForwardReply",
         "id": 13
        },
        "snapshot_reply": {
         "type": "RaftSnapshotReply",
         "id": 14
        }
       }
      },
      "RaftVote": {
       "fields": {
        "pre": {
         "type": "bool",
         "id": 1
        },
        "transfer": {
         "type": "bool",
         "id": 2
        },
        "last_index": {
         "type": "uint64",
         "id": 3
        },
        "last_term": {
         "type": "uint64",
         "id": 4
        }
       }
      },
      "RaftVoteReply": {
       "fields": {
        "pre": {
         "type": "bool",
         "id": 1
        },
        "granted": {
         "type": "bool",
         "id": 2
        }
       }
      },
      "RaftEntry": {
       "fields": {
        "term": {
         "type": "uint64",
         "id": 1
        },
        "kind": {
         "type": "Kind",
         "id": 2
        },
        "data": {
         "type": "bytes",
         "id": 3
        }
       },
       "nested": {
        "Kind": {
         "values": {
          "command": 0,
          "noop": 1,
          "members": 2
         }
        }
       }
      },
      "RaftAppend": {
       "fields": {
        "prev_index": {
         "type": "uint64",
         "id": 1
        },
        "prev_term": {
         "type": "uint64",
         "id": 2
        },
        "commit": {
         "type": "uint64",
         "id": 3
        },
        "entries": {
         "rule": "repeated",
         "type": "RaftEntry",
         "id": 4
        }
       }
      },
      "RaftAppendReply": {
       "fields": {
        "index": {
         "type": "uint64",
         "id": 1
        },
        "conflict": {
         "type": "Conflict",
         "id": 2
        }
       },
       "nested": {
        "Conflict": {
         "fields": {
          "index": {
           "type": "uint64",
           "id": 1
          },
          "term": {
           "type": "uint64",
           "id": 2
          }
         }
        }
       }
      },
      "RaftHeartbeat": {
       "oneofs": {
        "_round": {
         "oneof": [
          "round"
         ]
        },
        "_delay": {
         "oneof": [
          "delay"
         ]
        },
        "_rest": {
         "oneof": [
          "rest"
         ]
        }
       },
       "fields": {
        "commit": {
         "type": "uint64",
         "id": 1
        },
        "round": {
         "type": "uint64",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        },
        "delay": {
         "type": "uint64",
         "id": 3,
         "options": {
          "proto3_optional": true
         }
        },
        "rest": {
         "type": "uint64",
         "id": 4,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "RaftHeartbeatReply": {
       "oneofs": {
        "_round": {
         "oneof": [
          "round"
         ]
        },
        "_delay": {
         "oneof": [
          "delay"
         ]
        },
        "_rest": {
         "oneof": [
          "rest"
         ]
        }
       },
       "fields": {
        "round": {
         "type": "uint64",
         "id": 1,
         "options": {
          "proto3_optional": true
         }
        },
        "delay": {
         "type": "uint64",
         "id": 2,
         "options": {
          "proto3_optional": true
         }
        },
        "rest": {
         "type": "uint64",
         "id": 3,
         "options": {
          "proto3_optional": true
         }
        }
       }
      },
      "RaftSnapshotChunk": {
       "fields": {
        "index": {
         "type": "uint64",
         "id": 1
        },
        "term": {
         "type": "uint64",
         "id": 2
        },
        "members": {
         "rule": "repeated",
         "type": "string",
         "id": 3
        },
        "outgoing": {
         "rule": "repeated",
         "type": "string",
         "id": 4
        },
        "learners": {
         "rule": "repeated",
         "type": "string",
         "id": 5
        },
        "offset": {
         "type": "uint64",
         "id": 6
        },
        "data": {
         "type": "bytes",
         "id": 7
        },
        "total": {
         "type": "uint64",
         "id": 8
        }
       }
      },
      "RaftSnapshotReply": {
       "fields": {
        "index": {
         "type": "uint64",
         "id": 1
        },
        "offset": {
         "type": "uint64",
         "id": 2
        }
       }
      },
      "RaftRead": {
       "fields": {
        "number": {
         "type": "uint64",
         "id": 1
        }
       }
      },
      "RaftReadReply": {
       "fields": {
        "number": {
         "type": "uint64",
         "id": 1
        },
        "index": {
         "type": "uint64",
         "id": 2
        }
       }
      },
      "RaftTimeoutNow": {
       "fields": {}
      },
      "RaftForward": {
       "fields": {
        "session": {
         "type": "uint64",
         "id": 1
        },
        "proposals": {
         "rule": "repeated",
         "type": "Proposal",
         "id": 2
        }
       },
       "nested": {
        "Proposal": {
         "fields": {
          "number": {
           "type": "uint64",
           "id": 1
          },
          "data": {
           "type": "bytes",
           "id": 2
          }
         }
        }
       }
      },
      "RaftForwardReply": {
       "fields": {
        "session": {
         "type": "uint64",
         "id": 1
        },
        "answers": {
         "rule": "repeated",
         "type": "Answer",
         "id": 2
        }
       },
       "nested": {
        "Answer": {
         "fields": {
          "number": {
           "type": "uint64",
           "id": 1
          },
          "index": {
           "type": "uint64",
           "id": 2
          },
          "code": {
           "type": "string",
           "id": 3
          },
          "message": {
           "type": "string",
           "id": 4
          }
         }
        }
       }
      },
      "Change": {
       "oneofs": {
        "object": {
         "oneof": [
          "cluster",
          "node",
          "service",
          "task",
          "secret",
          "config",
          "abridged_task",
          "network",
          "volume",
          "backup_target",
          "service_revision",
          "stack_revision",
          "incident",
          "notice",
          "silence",
          "alert_channel",
          "grant",
          "certificate",
          "issuer",
          "dns_zone",
          "stack_backup"
         ]
        }
       },
       "fields": {
        "action": {
         "type": "Action",
         "id": 1
        },
        "expected_version": {
         "type": "uint64",
         "id": 2
        },
        "cluster": {
         "type": "Cluster",
         "id": 3
        },
        "node": {
         "type": "Node",
         "id": 4
        },
        "service": {
         "type": "Service",
         "id": 5
        },
        "task": {
         "type": "Task",
         "id": 6
        },
        "secret": {
         "type": "Secret",
         "id": 7
        },
        "config": {
         "type": "Config",
         "id": 8
        },
        "abridged_task": {
         "type": "Task",
         "id": 9
        },
        "network": {
         "type": "Network",
         "id": 10
        },
        "volume": {
         "type": "Volume",
         "id": 11
        },
        "backup_target": {
         "type": "BackupTarget",
         "id": 12
        },
        "service_revision": {
         "type": "ServiceRevision",
         "id": 13
        },
        "stack_revision": {
         "type": "StackRevision",
         "id": 14
        },
        "incident": {
         "type": "Incident",
         "id": 15
        },
        "notice": {
         "type": "Notice",
         "id": 16
        },
        "silence": {
         "type": "Silence",
         "id": 17
        },
        "alert_channel": {
         "type": "AlertChannel",
         "id": 18
        },
        "grant": {
         "type": "Grant",
         "id": 19
        },
        "certificate": {
         "type": "SiteCertificate",
         "id": 20
        },
        "issuer": {
         "type": "Issuer",
         "id": 21
        },
        "dns_zone": {
         "type": "DnsZone",
         "id": 22
        },
        "stack_backup": {
         "type": "StackBackup",
         "id": 23
        }
       },
       "nested": {
        "Action": {
         "values": {
          "create": 0,
          "update": 1,
          "remove": 2
         }
        }
       }
      },
      "Transaction": {
       "fields": {
        "changes": {
         "rule": "repeated",
         "type": "Change",
         "id": 1
        },
        "origin": {
         "type": "Origin",
         "id": 2
        },
        "notes": {
         "rule": "repeated",
         "type": "TimelineEntry",
         "id": 3
        }
       }
      },
      "StoreSnapshot": {
       "fields": {
        "index": {
         "type": "uint64",
         "id": 1
        },
        "clusters": {
         "rule": "repeated",
         "type": "Cluster",
         "id": 2
        },
        "nodes": {
         "rule": "repeated",
         "type": "Node",
         "id": 3
        },
        "services": {
         "rule": "repeated",
         "type": "Service",
         "id": 4
        },
        "tasks": {
         "rule": "repeated",
         "type": "Task",
         "id": 5
        },
        "secrets": {
         "rule": "repeated",
         "type": "Secret",
         "id": 6
        },
        "configs": {
         "rule": "repeated",
         "type": "Config",
         "id": 7
        },
        "networks": {
         "rule": "repeated",
         "type": "Network",
         "id": 8
        },
        "volumes": {
         "rule": "repeated",
         "type": "Volume",
         "id": 9
        },
        "backup_targets": {
         "rule": "repeated",
         "type": "BackupTarget",
         "id": 10
        },
        "service_revisions": {
         "rule": "repeated",
         "type": "ServiceRevision",
         "id": 11
        },
        "stack_revisions": {
         "rule": "repeated",
         "type": "StackRevision",
         "id": 12
        },
        "incidents": {
         "rule": "repeated",
         "type": "Incident",
         "id": 13
        },
        "notices": {
         "rule": "repeated",
         "type": "Notice",
         "id": 14
        },
        "silences": {
         "rule": "repeated",
         "type": "Silence",
         "id": 15
        },
        "alert_channels": {
         "rule": "repeated",
         "type": "AlertChannel",
         "id": 16
        },
        "grants": {
         "rule": "repeated",
         "type": "Grant",
         "id": 17
        },
        "certificates": {
         "rule": "repeated",
         "type": "SiteCertificate",
         "id": 18
        },
        "issuers": {
         "rule": "repeated",
         "type": "Issuer",
         "id": 19
        },
        "dns_zones": {
         "rule": "repeated",
         "type": "DnsZone",
         "id": 20
        },
        "stack_backups": {
         "rule": "repeated",
         "type": "StackBackup",
         "id": 21
        }
       }
      }
     }
    }
   }
  }
 }
};
