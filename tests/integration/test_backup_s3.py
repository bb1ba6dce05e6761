"""Backups on S3: with a server of other makers, and with a stand-in that fails."""

import base64
import hashlib
import itertools
import os

from integration.lib.marks import slow
from integration.lib.s3 import RealS3, StandIn
from integration.lib.tls import Certificates
from integration.lib.transfer import Program, everything, expect_same, uri
from integration.lib.transfer_case import TransferCase

PLACE = "s3://backups/a shop/ü+="


class OnS3(TransferCase):
    def setUp(self):
        super().setUp()
        self.node = self.server(cluster=False)
        self.node.call("SET", "small", 1)

    def store(self, server):
        self.addCleanup(server.remove)
        return server

    def back_up(self, environment, *more):
        return Program("backup", "--from", uri(self.node), "--to", PLACE, *more, **environment)

    def there_and_back(self, environment):
        self.node.call("SET", "three parts", os.urandom(20_000_000))
        removed = [self.back_up(environment, "--id", name, "--keep", 2).result()["removed"] for name in "abc"]
        self.assertEqual(removed, [[], [], ["a"]])
        target = self.cluster(2, 0)
        self.assertEqual(Program("restore", "--from", PLACE, "--to", uri(target.servers[0]), **environment).result()["id"], "c")
        expect_same(everything(target.servers), everything([self.node]))

    @slow
    def test_a_real_server(self):
        store = self.store(RealS3())
        self.there_and_back(store.environment)
        self.assertIn("SignatureDoesNotMatch", self.back_up(store.environment | {"AWS_SECRET_ACCESS_KEY": "wrong"}).error())

    @slow
    def test_failed_requests_are_repeated(self):
        store, count = self.store(StandIn()), itertools.count()
        store.refuse = lambda _method, _path: (503, "SlowDown") if next(count) % 7 == 0 else None
        self.there_and_back(store.environment)
        self.assertTrue(any("continuation-token" in path for _, path, _ in store.requests))

    def test_an_error_inside_a_200_is_repeated(self):
        store, errors = self.store(StandIn()), iter([(200, "InternalError")])
        self.node.call("SET", "two parts", os.urandom(9_000_000))
        store.refuse = lambda method, path: next(errors, None) if method == "POST" and "uploadId" in path else None
        self.assertEqual(self.back_up(store.environment).result()["keys"], 2)
        self.assertEqual(list(errors), [])

    @slow
    def test_a_store_that_stays_down_ends_the_program_after_the_wait(self):
        store = self.store(StandIn())
        store.refuse = lambda _method, _path: (503, "SlowDown")
        self.assertIn("SlowDown", self.back_up(store.environment, "--wait", 10).end(40)["error"])
        self.assertGreater(len(store.requests), 6)

    def test_a_store_that_drops_a_write_is_found_out(self):
        store = self.store(StandIn())
        store.refuse = lambda _method, path: store.objects.clear() if "list-type" in path else None
        self.assertIn("does not confirm", self.back_up(store.environment).error())

    def test_a_profile_a_virtual_host_a_checksum_and_encryption(self):
        store, home = self.store(StandIn()), self.folder()
        (home / ".aws").mkdir()
        (home / ".aws/config").write_text("[profile work]\ns3 =\n  max_queue_size = 1\nregion = north # near\n")
        (home / ".aws/credentials").write_text("\ufeff[work]\r\nAWS_ACCESS_KEY_ID = mine\r\naws_secret_access_key=s\r\n"
                                               "[default]\r\naws_access_key_id = other\r\n")
        self.back_up({"HOME": str(home), "AWS_PROFILE": "work"}, "--s3-endpoint", f"http://localhost:{store.server_port}",
                     "--s3-addressing", "virtual-host", "--s3-sse-kms-key", "alias/k").result()
        headers = next(headers for method, _, headers in store.requests if method == "PUT")
        self.assertRegex(headers["authorization"], r"Credential=mine/\d+/north/")
        self.assertEqual(headers["host"], f"backups.localhost:{store.server_port}")
        self.assertEqual([headers[f"x-amz-server-side-encryption{end}"] for end in ("", "-aws-kms-key-id")],
                         ["aws:kms", "alias/k"])
        self.assertEqual(base64.b64decode(headers["content-md5"]), hashlib.md5(next(iter(store.objects.values()))).digest())

    def test_a_redirect_names_the_region(self):
        store = self.store(StandIn())
        store.refuse = lambda _method, _path: (301, "PermanentRedirect")
        self.assertIn("region is north", self.back_up(store.environment).error())

    def test_snapshots_wait_in_named_files_and_none_stays(self):
        store, spool, sizes = self.store(StandIn()), self.folder(), []
        (spool / "guccho-spool-killed").write_text("left")
        self.node.call("SET", "big", os.urandom(1_000_000))
        store.refuse = lambda _method, _path: sizes.extend(file.stat().st_size for file in spool.iterdir())
        self.back_up(store.environment | {"TMPDIR": str(spool)}).result()
        self.assertGreater(max(sizes), 1_000_000)
        self.assertEqual(list(spool.iterdir()), [])

    @slow
    def test_a_full_store_leaves_no_backup_and_no_upload(self):
        store = self.store(StandIn())
        self.node.call("SET", "three parts", os.urandom(20_000_000))
        store.refuse = lambda _method, path: (403, "QuotaExceeded") if "partNumber=2" in path else None
        self.assertRegex(self.back_up(store.environment).error(), "shard-0.*QuotaExceeded")
        self.assertEqual((store.objects, store.parts), ({}, {}))

    def test_a_listing_that_fails_is_no_empty_place(self):
        store = self.store(StandIn())
        store.refuse = lambda _method, _path: (404, "NoSuchBucket")
        self.assertIn("NoSuchBucket",
                      Program("restore", "--from", PLACE, "--to", uri(self.node), "--missing-ok", **store.environment).error())

    def test_an_own_authority(self):
        certificates = Certificates(str(self.folder()))
        store = self.store(StandIn(certificates))
        self.assertIn("certificate", self.back_up(store.environment).error())
        self.back_up(store.environment, "--s3-cacert", certificates.ca).result()

    def test_the_identity_of_a_pod(self):
        store, token = self.store(StandIn()), self.folder() / "token"
        token.write_text("the token")
        for key, environment in (("of-role", {"AWS_WEB_IDENTITY_TOKEN_FILE": str(token), "AWS_ROLE_ARN": "arn:aws:iam::1:role/r",
                                              "AWS_ENDPOINT_URL_STS": store.endpoint}),
                                 ("of-pod", {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{store.endpoint}/pod",
                                             "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(token)})):
            self.back_up(environment, "--s3-endpoint", store.endpoint).result()
            headers = store.requests[-1][2]
            self.assertIn(f"Credential={key}/", headers["authorization"])
            self.assertEqual(headers["x-amz-security-token"], "t")
        self.assertIn("AWS_ACCESS_KEY_ID", self.back_up({"HOME": str(self.folder())}, "--s3-endpoint", store.endpoint).error())
