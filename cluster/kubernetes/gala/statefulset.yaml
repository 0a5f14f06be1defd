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
        # A node refuses secret files that its group can read, as it can those of a secret volume.
        - name: settings
          image: gala
          command:
            - /bin/sh
            - -euc
            - |
              for file in /secrets/shared/*; do
                  if [ -f "$file" ]; then install -m 600 "$file" /etc/gala/; fi
              done
              install -m 600 /secrets/$NODE/* /etc/gala/
              # A node that joins gets its data from the others.
              if [ -e /var/lib/gala/log ] || grep -Eq '"join" *: *true' /etc/gala/node.json; then exit; fi
              echo "The volume has no data. For a new cluster, run first-start.sh. Otherwise replace this node."
              trap 'exit 1' TERM
              until [ -e /var/lib/gala/first-start ]; do sleep 1; done
              # Ending now would kill the command that has created the file.
              sleep 2
          env:
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: gala-shared, mountPath: /secrets/shared, readOnly: true}
            - {name: gala-1, mountPath: /secrets/1, readOnly: true}
            - {name: gala-2, mountPath: /secrets/2, readOnly: true}
            - {name: gala-3, mountPath: /secrets/3, readOnly: true}
            - {name: gala-4, mountPath: /secrets/4, readOnly: true}
            - {name: gala-5, mountPath: /secrets/5, readOnly: true}
            - {name: gala-6, mountPath: /secrets/6, readOnly: true}
            - {name: gala-7, mountPath: /secrets/7, readOnly: true}
            - {name: settings, mountPath: /etc/gala}
            - {name: data, mountPath: /var/lib/gala}
      containers:
        - name: gala
          image: gala
          # The permission to begin without data is a file on the data volume, so it is lost with that volume.
          command:
            - /bin/bash
            - -euc
            - |
              flags=
              if [ -e /var/lib/gala/first-start ]; then
                  flags=$(sed s/^FIRST_START=// /etc/gala/first-start)
                  (until (: </dev/tcp/127.0.0.1/7001) 2>/dev/null; do sleep 0.2; done; rm /var/lib/gala/first-start) &
              fi
              exec gala --config /etc/gala/node.json $flags
          envFrom:
            - configMapRef: {name: gala-settings, optional: true}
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
          # A node with a full disk still serves reads, and the disks of all nodes tend to fill together.
          readinessProbe:
            httpGet: {path: "/readyz?exclude=disk", port: http, scheme: HTTPS}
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
        # Files for all nodes, such as the keys for Stripe, mail and Twilio.
        - {name: gala-shared, secret: {secretName: gala-shared, optional: true}}
        # Each node's own files.
        - {name: gala-1, secret: {secretName: gala-1}}
        - {name: gala-2, secret: {secretName: gala-2}}
        - {name: gala-3, secret: {secretName: gala-3}}
        # For nodes that join later.
        - {name: gala-4, secret: {secretName: gala-4, optional: true}}
        - {name: gala-5, secret: {secretName: gala-5, optional: true}}
        - {name: gala-6, secret: {secretName: gala-6, optional: true}}
        - {name: gala-7, secret: {secretName: gala-7, optional: true}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 50Gi}}
