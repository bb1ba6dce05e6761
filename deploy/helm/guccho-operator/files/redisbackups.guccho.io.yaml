# The RedisBackup resource.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: redisbackups.guccho.io
spec:
  group: guccho.io
  scope: Namespaced
  names:
    kind: RedisBackup
    listKind: RedisBackupList
    plural: redisbackups
    singular: redisbackup
    shortNames: [rdb]
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Cluster, type: string, jsonPath: .spec.clusterName}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Keys, type: integer, jsonPath: .status.keys}
        - {name: Bytes, type: integer, jsonPath: .status.bytes}
        - {name: Progress, type: string, jsonPath: .status.progress}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Held, type: boolean, jsonPath: .status.held}
        - {name: ID, type: string, jsonPath: .status.id, priority: 1}
        - {name: Message, type: string, jsonPath: .status.message, priority: 1}
      schema:
        openAPIV3Schema:
          type: object
          description: One backup of all shards of a RedisCluster, at one moment.
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              type: object
              required: [clusterName, storeName]
              x-kubernetes-validations:
                - rule: self.clusterName == oldSelf.clusterName && self.storeName == oldSelf.storeName
                  message: clusterName and storeName cannot change
                - rule: has(self.series) || !has(self.keep)
                  message: keep needs a series
                - rule: has(self.series) || !has(self.keepFor)
                  message: keepFor needs a series
              properties:
                clusterName:
                  type: string
                  maxLength: 40
                  pattern: '^[a-z]([-a-z0-9]*[a-z0-9])?$'
                  description: A RedisCluster of this namespace.
                storeName: {type: string, minLength: 1, maxLength: 253, description: A RedisBackupStore of this namespace.}
                deletionPolicy:
                  type: string
                  enum: [Retain, Delete]
                  default: Retain
                  description: Delete removes the files with this object, unless they are the cluster's last good backup.
                series:
                  type: string
                  maxLength: 63
                  pattern: '^[a-z0-9][-a-z0-9]*$'
                  description: The backups that keep counts together. A schedule sets both.
                keep:
                  type: integer
                  minimum: 1
                  maximum: 1000
                  description: After this backup, the files of the series' older ones beyond this number are removed.
                keepFor:
                  type: string
                  pattern: '^[1-9][0-9]{0,3}[mhd]$'
                  description: An age such as 36h or 30d. Younger backups stay, also beyond keep.
            status:
              type: object
              properties:
                phase: {type: string, enum: [Pending, Running, Completed, Failed], description: The last two are final.}
                message: {type: string, description: 'Why it waits, or the last error.'}
                progress: {type: string, description: Backup progress and estimated time left.}
                id: {type: string, description: 'Its name in the store, for spec.bootstrap.restore.backup.'}
                time: {type: string, format: date-time, description: The moment that it holds.}
                keys: {type: integer, format: int64, description: In all databases.}
                bytes: {type: integer, format: int64, description: The size of its files.}
                held: {type: boolean, description: 'It is the last backup before a loss or a sharp fall in keys, so no schedule removes it.'}
                removedIDs: {type: array, items: {type: string}, description: The backups that its Job pruned. Absent if the Job did not list them all.}
                heldIDs: {type: array, items: {type: string}, description: The backups that its Job found held.}
