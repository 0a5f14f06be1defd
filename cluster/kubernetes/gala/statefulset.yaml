apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gala
  labels: {app.kubernetes.io/name: gala}
spec:
  serviceName: gala
  replicas: 3
  # The pod gala-N starts from the secret gala-N. It is node N until that node is replaced.
  ordinals: {start: 1}
  # A node is ready only when a majority runs: none may wait for the one before it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: gala}
  template:
    metadata:
      labels: {app.kubernetes.io/name: gala}
    spec:
      # Kubernetes would add variables such as GALA_PORT, which are no settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # A node hands over what it leads before it ends.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 7001
        runAsGroup: 7001
        fsGroup: 7001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: gala}
      initContainers:
        # The node's own files, as private as it wants them.
        - name: settings
          image: gala
          command: ["/bin/sh", "-euc", "install -m 600 /secrets/$NODE/* /etc/gala/"]
          env:
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: settings, mountPath: /etc/gala}
      containers:
        - name: gala
          image: gala
          args: [--config, /etc/gala/node.json]
          ports:
            - {name: http, containerPort: 7001}
            - {name: node, containerPort: 7101}
          securityContext: *confined
          # Reading a long log may take minutes.
          startupProbe: &probe
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 720
          livenessProbe:
            <<: *probe
            failureThreshold: 12
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 4Gi}
          volumeMounts:
            - {name: settings, mountPath: /etc/gala, readOnly: true}
            - {name: data, mountPath: /var/lib/gala}
      volumes:
        - name: settings
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: secrets
          projected:
            sources:
              - secret:
                  name: gala-1
                  items:
                    - {key: accounts.json, path: 1/accounts.json}
                    - {key: ca.pem, path: 1/ca.pem}
                    - {key: node.json, path: 1/node.json}
                    - {key: node.key, path: 1/node.key}
                    - {key: node.pem, path: 1/node.pem}
                    - {key: token-keys.json, path: 1/token-keys.json}
              - secret:
                  name: gala-2
                  items:
                    - {key: accounts.json, path: 2/accounts.json}
                    - {key: ca.pem, path: 2/ca.pem}
                    - {key: node.json, path: 2/node.json}
                    - {key: node.key, path: 2/node.key}
                    - {key: node.pem, path: 2/node.pem}
                    - {key: token-keys.json, path: 2/token-keys.json}
              - secret:
                  name: gala-3
                  items:
                    - {key: accounts.json, path: 3/accounts.json}
                    - {key: ca.pem, path: 3/ca.pem}
                    - {key: node.json, path: 3/node.json}
                    - {key: node.key, path: 3/node.key}
                    - {key: node.pem, path: 3/node.pem}
                    - {key: token-keys.json, path: 3/token-keys.json}
              # For nodes that join later.
              - secret:
                  name: gala-4
                  optional: true
                  items:
                    - {key: accounts.json, path: 4/accounts.json}
                    - {key: ca.pem, path: 4/ca.pem}
                    - {key: node.json, path: 4/node.json}
                    - {key: node.key, path: 4/node.key}
                    - {key: node.pem, path: 4/node.pem}
                    - {key: token-keys.json, path: 4/token-keys.json}
              - secret:
                  name: gala-5
                  optional: true
                  items:
                    - {key: accounts.json, path: 5/accounts.json}
                    - {key: ca.pem, path: 5/ca.pem}
                    - {key: node.json, path: 5/node.json}
                    - {key: node.key, path: 5/node.key}
                    - {key: node.pem, path: 5/node.pem}
                    - {key: token-keys.json, path: 5/token-keys.json}
              - secret:
                  name: gala-6
                  optional: true
                  items:
                    - {key: accounts.json, path: 6/accounts.json}
                    - {key: ca.pem, path: 6/ca.pem}
                    - {key: node.json, path: 6/node.json}
                    - {key: node.key, path: 6/node.key}
                    - {key: node.pem, path: 6/node.pem}
                    - {key: token-keys.json, path: 6/token-keys.json}
              - secret:
                  name: gala-7
                  optional: true
                  items:
                    - {key: accounts.json, path: 7/accounts.json}
                    - {key: ca.pem, path: 7/ca.pem}
                    - {key: node.json, path: 7/node.json}
                    - {key: node.key, path: 7/node.key}
                    - {key: node.pem, path: 7/node.pem}
                    - {key: token-keys.json, path: 7/token-keys.json}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 50Gi}}
