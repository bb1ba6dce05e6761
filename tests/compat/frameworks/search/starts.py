"""The first steps of programs for Valkey's search, with their default settings. The arguments are NAME, PORT and MODE."""

import struct
import sys

HOST = "127.0.0.1"
PORT, IS_CLUSTER = int(sys.argv[2]), sys.argv[3] == "cluster"
PLACES = [[1.0, float(number), 0.0] for number in range(9)]


def mem0():
    from mem0.vector_stores.valkey import ValkeyDB
    store = ValkeyDB(f"valkey://{HOST}:{PORT}", "memories", 3, cluster_mode=IS_CLUSTER)
    store.insert(PLACES, [{"data": f"fact {number}", "user_id": f"user-{number % 2}"} for number in range(9)], list("abcdefghi"))
    hits = store.search("", PLACES[3], top_k=2, filters={"user_id": "user-1"})
    assert [hit.id for hit in hits] == ["d", "f"], hits
    assert len(store.list({"user_id": "user-0"})[0]) == 5
    store.delete("d")
    assert store.search("", PLACES[3], top_k=1)[0].id == "e"
    assert store.delete_col()
    assert not store.delete_col()


def glide():
    import glide_sync as api
    from glide_sync import ft
    addresses = [api.NodeAddress(HOST, PORT)]
    client = (api.GlideClusterClient.create(api.GlideClusterClientConfiguration(addresses)) if IS_CLUSTER
              else api.GlideClient.create(api.GlideClientConfiguration(addresses)))
    shape = api.VectorFieldAttributesHnsw(3, api.DistanceMetricType.L2, api.VectorType.FLOAT32)
    ft.create(
        client,
        "places",
        [api.NumericField("n"), api.TagField("kind"), api.VectorField("v", api.VectorAlgorithm.HNSW, shape)],
        api.FtCreateOptions(api.DataType.HASH, ["place:"]),
    )
    for number, place in enumerate(PLACES):
        client.hset(
            f"place:{number}", {"n": str(number), "kind": "odd" if number % 2 else "even", "v": struct.pack("3f", *place)}
        )
    assert int(ft.info(client, "places")[b"num_docs"]) == 9
    assert b"places" in ft.list(client)
    count, hits = ft.search(
        client, "places", "@kind:{odd}=>[KNN 2 @v $q]", api.FtSearchOptions(params={"q": struct.pack("3f", 1, 8, 0)})
    )
    assert (count, list(hits)) == (2, [b"place:7", b"place:5"]), hits
    by_kind = api.FtAggregateGroupBy(["@kind"], [api.FtAggregateReducer("COUNT", [], "count")])
    rows = ft.aggregate(client, "places", "@n:[0 8]", api.FtAggregateOptions(loadFields=["@kind"], clauses=[by_kind]))
    assert {row[b"kind"]: int(row[b"count"]) for row in rows} == {b"even": 5, b"odd": 4}, rows
    ft.dropindex(client, "places")


def haystack():
    from haystack import Document
    from haystack_integrations.components.retrievers.valkey import ValkeyEmbeddingRetriever
    from haystack_integrations.document_stores.valkey import ValkeyDocumentStore
    store = ValkeyDocumentStore([(HOST, PORT)], cluster_mode=IS_CLUSTER, embedding_dim=3, metadata_fields={"n": int})
    store.write_documents([Document(content=f"text {n}", embedding=place, meta={"n": n}) for n, place in enumerate(PLACES)])
    assert store.count_documents() == 9
    found = ValkeyEmbeddingRetriever(document_store=store, top_k=1).run(query_embedding=PLACES[2])["documents"]
    assert [document.content for document in found] == ["text 2"], found
    assert len(store.filter_documents({"field": "meta.n", "operator": ">=", "value": 6})) == 3
    store.delete_all_documents()


{"mem0": mem0, "glide": glide, "haystack": haystack}[sys.argv[1]]()
